/*
 * Makes an unmodified server deterministic. It is loaded with LD_PRELOAD (Linux, glibc), and replaces the functions through which the
 * server learns about the outside world. `server.ts` is its controller.
 *
 * 1. Only one process of the server runs at a time, and only one of its threads. Wherever a process would wait, it parks: it reports its
 *    deadline and blocks until the controller gives it another turn. Time stands still during a turn.
 * 2. Clocks, timers, random bytes and process ids come from the controller.
 * 3. TCP sockets never reach the network. Their bytes travel to and from the controller.
 * 4. Writes to files and syncs are reported, so that the controller can undo what a power loss would lose. A sync takes time.
 * 5. The server starts no program, and changes no file outside its working directory. This prevents accidents; it is no sandbox.
 *
 * Each process has two FIFOs in the parent of its working directory: it reads turns from one, and writes reports to the other, which the
 * controller sees closing when the process ends. `channel.ts` has the same layouts and numbers. Without a controller, as under initdb,
 * time stands still for good and nothing is reported.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/select.h>
#include <sys/shm.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include <utime.h>

#include "preload.h"

/* The function of the C library that ours hides. */
#define REAL(name) ({ static typeof(&name) real; real ? real : (real = dlsym(RTLD_NEXT, #name)); })
#define ALIAS(name, target) extern typeof(name) name __attribute__((alias(#target)))
#define FAIL(code) (errno = (code), -1)
#define NEVER INT64_MAX

enum { FIRST_PID = 100, PIDS_MAX = 1 << 20, FDS_MAX = 1 << 15, THREADS_MAX = 32, CHUNK_BYTES = 1 << 15 };

/* Both kinds of message are followed by `size` bytes. */
enum { PARKED, FORKED, SIGNALLED, LISTENING, CONNECTING, SENT, CLOSED, CONGESTED, WRITING, SYNCED, DISK_FULL, REFUSED, NOTED };
struct report { int32_t kind, size; int64_t a, b, c; };
enum { RUN, PROCEED, SIGNAL, REAP, ACCEPT, RECEIVE, END, RESET, QUIT };
struct turn { int32_t kind, size; int64_t monotonic_us, wall_us, a, b; };

/* What all processes of the server share. */
static struct {
  uint64_t random;
  int next_pid, connections_made;
  pid_t real_pids[PIDS_MAX];
  const sem_t *awaited[PIDS_MAX];
  char is_sending_log[PIDS_MAX];
} *shared;
static pid_t own_pid = FIRST_PID;
static int turns = -1, reports = -1;
static int64_t monotonic_us, wall_us = 946684800000000, alarm_us = NEVER;
static timer_t watchdog;
static int turn_ms_max;
static enum activity activity;
static uint64_t seed, schedule;
/* The working directory with which the server has started. */
static struct stat first_directory;

/* ---- Talking to the controller ---- */

static void die(void) { syscall(SYS_exit_group, 1); }

static void transfer(long call, int fd, const void *bytes, size_t size) {
  while (size > 0) {
    ssize_t done = syscall(call, fd, bytes, size);
    if (done <= 0) die();
    bytes = (const char *)bytes + done;
    size -= done;
  }
}

static void block_signals(sigset_t *before) {
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, before);
}

static void report(int kind, int64_t a, int64_t b, int64_t c, const void *bytes, size_t size) {
  if (reports < 0) return;
  struct report header = {kind, size, a, b, c};
  transfer(SYS_write, reports, &header, sizeof header);
  transfer(SYS_write, reports, bytes, size);
}

void refuse(enum refusal refusal, const char *what) {
  report(REFUSED, refusal, 0, 0, what, strlen(what));
  die();
  __builtin_unreachable();
}

int are_notes_wanted;

void note(enum note note, const void *words, size_t size) { report(NOTED, note, 0, 0, words, size); }

/* ---- Sockets ----
 * A TCP socket is one end of a Unix socket pair, so that reading and polling need no help. The process also holds the other end, the
 * feed, and writes to it what the controller delivers. What the server sends goes straight to the controller. */

struct endpoint { int64_t connection; struct sockaddr_in peer; };
static struct tcp { int is_open, is_listening, feed; struct sockaddr_in own; struct endpoint remote; } sockets[FDS_MAX];
static int sockets_end;

static struct tcp *tcp_of(int fd) { return fd >= 0 && fd < sockets_end && sockets[fd].is_open ? &sockets[fd] : nullptr; }

/* Connection 0 is the listening socket. */
static struct tcp *find_tcp(int64_t connection) {
  for (struct tcp *tcp = sockets; tcp < sockets + sockets_end; tcp++) {
    if (tcp->is_open && (connection ? tcp->remote.connection == connection : tcp->is_listening)) return tcp;
  }
  return nullptr;
}

int socket(int domain, int type, int protocol) {
  int pair[2], flags = type & (SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (domain != AF_INET || (type & ~flags) != SOCK_STREAM) return FAIL(EAFNOSUPPORT);
  if (socketpair(AF_UNIX, type, 0, pair) < 0) return -1;
  if (pair[0] >= FDS_MAX) die();
  sockets[pair[0]] = (struct tcp){.is_open = 1, .feed = pair[1], .own.sin_family = AF_INET};
  if (pair[0] >= sockets_end) sockets_end = pair[0] + 1;
  return pair[0];
}

int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t size) {
  if (!tcp_of(fd)) return FAIL(ENOTSOCK);
  sockets[fd].own = *address.__sockaddr_in__;
  return 0;
}

int listen(int fd, int backlog) {
  if (!tcp_of(fd)) return FAIL(ENOTSOCK);
  sockets[fd].is_listening = 1;
  report(LISTENING, 1, 0, 0, nullptr, 0);
  return 0;
}

static int copy_address(const struct sockaddr_in *from, __SOCKADDR_ARG to, socklen_t *size) {
  if (to.__sockaddr__ == nullptr) return 0;
  memcpy(to.__sockaddr__, from, *size < sizeof *from ? *size : sizeof *from);
  *size = sizeof *from;
  return 0;
}

int accept4(int listener, __SOCKADDR_ARG address, socklen_t *size, int flags) {
  struct endpoint remote;
  if (recv(listener, &remote, sizeof remote, MSG_DONTWAIT) < 0) return -1;
  int fd = socket(AF_INET, SOCK_STREAM | flags, 0);
  if (fd < 0) return -1;
  sockets[fd].own = sockets[listener].own;
  sockets[fd].remote = remote;
  copy_address(&remote.peer, address, size);
  return fd;
}
int accept(int listener, __SOCKADDR_ARG address, socklen_t *size) { return accept4(listener, address, size, 0); }

/* Succeeds at once. If the connection cannot be made, the server sees it end. */
int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t size) {
  if (!tcp_of(fd)) return FAIL(ENOTSOCK);
  struct endpoint remote = {-++shared->connections_made, *address.__sockaddr_in__};
  sockets[fd].remote = remote;
  report(CONNECTING, remote.connection, ntohl(remote.peer.sin_addr.s_addr), ntohs(remote.peer.sin_port), nullptr, 0);
  return 0;
}

int getsockname(int fd, __SOCKADDR_ARG address, socklen_t *size) {
  return tcp_of(fd) ? copy_address(&sockets[fd].own, address, size) : FAIL(ENOTSOCK);
}
int getpeername(int fd, __SOCKADDR_ARG address, socklen_t *size) {
  return tcp_of(fd) ? copy_address(&sockets[fd].remote.peer, address, size) : FAIL(ENOTSOCK);
}
int setsockopt(int fd, int level, int name, const void *value, socklen_t size) { return 0; }
int getsockopt(int fd, int level, int name, void *value, socklen_t *size) { return memset(value, 0, *size), 0; }

/* Knows only the machines of the simulation: the variable `host_db` has the address of db. */
int getaddrinfo(const char *name, const char *port, const struct addrinfo *hints, struct addrinfo **found) {
  struct addrinfo numeric = hints ? *hints : (struct addrinfo){0};
  char variable[128];
  snprintf(variable, sizeof variable, "host_%s", name ? name : "");
  const char *address = numeric.ai_flags & AI_NUMERICHOST ? nullptr : getenv(variable);
  numeric.ai_flags = (numeric.ai_flags | AI_NUMERICHOST) & ~AI_ADDRCONFIG;
  return REAL(getaddrinfo)(address ? address : name, port, &numeric, found);
}

ssize_t send(int fd, const void *bytes, size_t size, int flags) {
  if (!tcp_of(fd)) return FAIL(ENOTSOCK);
  if (sockets[fd].feed < 0) return FAIL(EPIPE);
  report(SENT, sockets[fd].remote.connection, 0, 0, bytes, size);
  return size;
}

int close(int fd) {
  struct tcp *tcp = tcp_of(fd);
  if (tcp) {
    tcp->is_open = 0;
    syscall(SYS_close, tcp->feed);
    if (tcp->is_listening) report(LISTENING, 0, 0, 0, nullptr, 0);
    if (tcp->remote.connection) report(CLOSED, tcp->remote.connection, 0, 0, nullptr, 0);
  }
  return syscall(SYS_close, fd);
}

static void deliver(const struct turn *turn, const char *bytes) {
  struct tcp *tcp = find_tcp(turn->kind == ACCEPT ? 0 : turn->a);
  if (!tcp) return;
  if (turn->kind == ACCEPT) {
    struct endpoint remote = {turn->a, {AF_INET, htons(turn->b & 0xffff), {htonl(turn->b >> 16)}}};
    syscall(SYS_write, tcp->feed, &remote, sizeof remote);
  } else if (turn->kind == RECEIVE) {
    ssize_t taken = syscall(SYS_sendto, tcp->feed, bytes, turn->size, MSG_DONTWAIT | MSG_NOSIGNAL, nullptr, 0);
    if (taken < turn->size) report(CONGESTED, turn->a, taken < 0 ? 0 : taken, 0, nullptr, 0);
  } else {
    shutdown(tcp->feed, SHUT_WR);
    if (turn->kind == RESET) syscall(SYS_close, tcp->feed), tcp->feed = -1;
  }
}

/* ---- Threads ----
 * Redis syncs files and frees memory in background threads. They run when the main thread is about to wait, one after the other, each
 * until it waits for a condition variable. */

static struct thread { sem_t may_run; const void *awaited; void *(*main)(void *), *argument; } threads[THREADS_MAX];
static int thread_count;
static sem_t main_may_run;
static __thread struct thread *own_thread;

static void await_semaphore(sem_t *semaphore) { while (REAL(sem_wait)(semaphore) < 0) continue; }

static void run_threads(void) {
  for (int index = 0; index < thread_count; index++) {
    if (threads[index].awaited) continue;
    sem_post(&threads[index].may_run);
    await_semaphore(&main_may_run);
    index = -1; /* It may have woken an earlier one. */
  }
}

static void *thread_main(void *thread) {
  own_thread = thread;
  await_semaphore(&own_thread->may_run);
  void *result = own_thread->main(own_thread->argument);
  own_thread->awaited = own_thread; /* Nobody signals this. */
  sem_post(&main_may_run);
  return result;
}

int pthread_create(pthread_t *id, const pthread_attr_t *attributes, void *(*main)(void *), void *argument) {
  if (thread_count == THREADS_MAX) return EAGAIN;
  struct thread *thread = &threads[thread_count++];
  *thread = (struct thread){.main = main, .argument = argument};
  sem_init(&thread->may_run, 0, 0);
  /* It inherits the mask, so signals are left to the main thread. */
  sigset_t before;
  block_signals(&before);
  int error = REAL(pthread_create)(id, attributes, thread_main, thread);
  sigprocmask(SIG_SETMASK, &before, nullptr);
  if (error) thread_count--;
  return error;
}

int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex) {
  pthread_mutex_unlock(mutex);
  if (own_thread) {
    own_thread->awaited = condition;
    sem_post(&main_may_run);
    await_semaphore(&own_thread->may_run);
  } else run_threads();
  return pthread_mutex_lock(mutex);
}

/* Background threads have no deadlines. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  return pthread_cond_wait(condition, mutex);
}

int pthread_cond_broadcast(pthread_cond_t *condition) {
  for (int index = 0; index < thread_count; index++) {
    if (threads[index].awaited == condition) threads[index].awaited = nullptr;
  }
  return 0;
}
ALIAS(pthread_cond_signal, pthread_cond_broadcast);

/* ---- Turns ---- */

/* Children that have ended, and that the server has not waited for yet. */
static pid_t ended[1024];
static int ended_count;

/* Kills a process whose turn takes too long in real time. 0 disarms it. */
static void arm_watchdog(int ms) {
  timer_settime(watchdog, 0, &(struct itimerspec){.it_value = {ms / 1000, ms % 1000 * 1000000L}}, nullptr);
}

/* The first process collects the others, because in a container nobody else may. */
static void quit(void) {
  for (pid_t pid = FIRST_PID + 1; pid < shared->next_pid; pid++) {
    if (shared->real_pids[pid]) syscall(SYS_kill, shared->real_pids[pid], SIGKILL);
  }
  while (syscall(SYS_wait4, -1, nullptr, 0, nullptr) > 0) continue;
  die();
}

/* Returns whether a signal may have arrived. Signals must be blocked. */
static int await_turn(void) {
  static char bytes[CHUNK_BYTES];
  struct turn turn;
  siginfo_t ignored;
  transfer(SYS_read, turns, &turn, sizeof turn);
  transfer(SYS_read, turns, bytes, turn.size);
  arm_watchdog(turn_ms_max);
  monotonic_us = turn.monotonic_us;
  wall_us = turn.wall_us;
  if (turn.kind == QUIT) quit();
  if (turn.kind == PROCEED) activity = IDLE;
  if (turn.kind == RECEIVE) begin_request();
  if (turn.kind == SIGNAL && turn.a) kill(own_pid, turn.a);
  if (turn.kind == REAP) {
    /* Until the child is really gone, SIGCHLD could arrive at any moment. */
    waitid(P_PID, shared->real_pids[turn.a], &ignored, WEXITED | WNOWAIT);
    if (ended_count == sizeof ended / sizeof *ended) die();
    ended[ended_count++] = turn.a;
  }
  if (turn.kind >= ACCEPT) deliver(&turn, bytes);
  return turn.kind == SIGNAL || turn.kind == REAP;
}

/* Ends the turn, and returns at the start of the next. Signal handlers run then. Returns whether one may have run. */
static int park(int64_t until_us) {
  if (reports < 0 || own_thread) return monotonic_us = until_us, 0;
  sigset_t before;
  block_signals(&before);
  /* Postgres replaces this setting. It ends all processes if the simulator is killed. */
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  arm_watchdog(0);
  shared->is_sending_log[own_pid] = is_sending_log();
  report(PARKED, until_us < alarm_us ? until_us : alarm_us, activity, 0, nullptr, 0);
  int is_interrupted = await_turn();
  if (monotonic_us >= alarm_us) {
    alarm_us = NEVER;
    is_interrupted = 1;
    kill(own_pid, SIGALRM);
  }
  sigprocmask(SIG_SETMASK, &before, nullptr);
  return is_interrupted;
}

/* The first process is left out: it is all of Redis, and in Postgres it only starts and watches the others. */
void take_time(enum activity next) {
  if (reports < 0 || own_thread || own_pid == FIRST_PID) return;
  for (activity = next; activity != IDLE;) park(NEVER);
}

static void become_process(void) {
  schedule = seed << 32 | own_pid;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGKILL}, &watchdog);
}

__attribute__((constructor)) static void start(void) {
  /* Tells `library.ts` that this program does load the library. */
  if (getenv("SKERRY_SELF_TEST")) syscall(SYS_exit_group, 42);
  shared = mmap(nullptr, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  shared->next_pid = FIRST_PID + 1;
  shared->real_pids[own_pid] = syscall(SYS_getpid);
  if (!getenv("SKERRY_SEED")) return;
  shared->random = seed = strtoull(getenv("SKERRY_SEED"), nullptr, 10);
  turn_ms_max = atoi(getenv("SKERRY_TURN_MS_MAX"));
  are_notes_wanted = atoi(getenv("SKERRY_NOTES"));
  stat(".", &first_directory);
  if (is_postgres()) hook_into_postgres();
  fcntl(turns = 3, F_SETFD, FD_CLOEXEC);
  fcntl(reports = 4, F_SETFD, FD_CLOEXEC);
  become_process();
  park(0);
}

/* ---- Processes ---- */

pid_t getpid(void) { return own_pid; }

static int open_fifo(pid_t pid, const char *name) {
  char path[64];
  snprintf(path, sizeof path, "../%d.%s", pid, name);
  mkfifo(path, 0600);
  return syscall(SYS_openat, AT_FDCWD, path, O_RDWR | O_CLOEXEC);
}

pid_t fork(void) {
  if (reports < 0) return REAL(fork)();
  if (shared->next_pid == PIDS_MAX) return FAIL(EAGAIN);
  pid_t pid = shared->next_pid++, real_parent = shared->real_pids[own_pid];
  int child_turns = open_fifo(pid, "turns"), child_reports = open_fifo(pid, "reports");
  sigset_t before;
  block_signals(&before);
  pid_t real_pid = child_turns < 0 || child_reports < 0 ? -1 : REAL(fork)();
  /* The real machine has run out of something. The simulated server must not see that. */
  if (real_pid < 0) perror("cannot start a process"), die();
  if (real_pid == 0) {
    close(turns), close(reports);
    own_pid = pid, turns = child_turns, reports = child_reports;
    alarm_us = NEVER, thread_count = 0, ended_count = 0;
    become_process();
    if (syscall(SYS_getppid) != real_parent) die();
    await_turn();
  } else {
    close(child_turns), close(child_reports);
    shared->real_pids[pid] = real_pid;
    report(FORKED, pid, 0, 0, nullptr, 0);
  }
  sigprocmask(SIG_SETMASK, &before, nullptr);
  return real_pid ? pid : 0;
}

/* A signal for a process group goes to its leader only. */
int kill(pid_t target, int signal) {
  pid_t pid = abs(target);
  if (pid >= PIDS_MAX || !shared->real_pids[pid]) return FAIL(ESRCH);
  if (pid != own_pid && signal) report(SIGNALLED, pid, 0, 0, nullptr, 0);
  int result = syscall(SYS_kill, shared->real_pids[pid], signal);
  if (pid != own_pid && signal == SIGURG && shared->is_sending_log[pid]) woke_log_sender();
  return result;
}

pid_t waitpid(pid_t wanted, int *status, int options) {
  if (reports < 0) return REAL(waitpid)(wanted, status, options);
  for (;; park(NEVER)) {
    for (int index = 0; index < ended_count; index++) {
      pid_t pid = ended[index];
      if (wanted > 0 && pid != wanted) continue;
      ended[index] = ended[--ended_count];
      syscall(SYS_wait4, shared->real_pids[pid], status, 0, nullptr);
      shared->real_pids[pid] = 0;
      return pid;
    }
    if (options & WNOHANG) return 0;
  }
}

/* Under initdb these start Postgres. */
FILE *popen(const char *command, const char *mode) {
  if (reports >= 0) refuse(RUNS_PROGRAM, command);
  return REAL(popen)(command, mode);
}
int system(const char *command) {
  if (reports >= 0) refuse(RUNS_PROGRAM, command);
  return REAL(system)(command);
}

/* Postgres keeps a small System V segment, which would outlive a kill. Anonymous memory does not. */
static size_t segment_size;
int shmget(key_t key, size_t size, int flags) { return flags & IPC_CREAT ? (segment_size = size, 1) : FAIL(ENOENT); }
void *shmat(int id, const void *address, int flags) {
  return mmap(nullptr, segment_size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
}
int shmdt(const void *address) { return munmap((void *)address, segment_size); }
int shmctl(int id, int command, struct shmid_ds *state) { return command == IPC_RMID ? 0 : FAIL(EINVAL); }

/* ---- Time ---- */

static int64_t after_ms(int ms) { return ms < 0 ? NEVER : monotonic_us + ms * 1000LL; }
static int64_t after(const struct timeval *span) { return monotonic_us + span->tv_sec * 1000000LL + span->tv_usec; }

int clock_gettime(clockid_t clock, struct timespec *now) {
  int64_t us = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ? wall_us : monotonic_us;
  *now = (struct timespec){us / 1000000, us % 1000000 * 1000};
  return 0;
}
int gettimeofday(struct timeval *now, void *zone) { return *now = (struct timeval){wall_us / 1000000, wall_us % 1000000}, 0; }
time_t time(time_t *now) { return now ? (*now = wall_us / 1000000) : wall_us / 1000000; }
int getrusage(__rusage_who_t who, struct rusage *usage) { return memset(usage, 0, sizeof *usage), 0; }

int setitimer(__itimer_which_t which, const struct itimerval *timer, struct itimerval *before) {
  alarm_us = timerisset(&timer->it_value) ? after(&timer->it_value) : NEVER;
  return 0;
}

/* Returns from the calling function when `ready`, a call that does not block, finds something, at the deadline, or after a signal. */
#define WAIT_FOR(ready, deadline_us) \
  for (int64_t until_us = (deadline_us), is_interrupted = 0;; is_interrupted = park(until_us)) { \
    if (!own_thread) run_threads(); \
    int count = (ready); \
    if (count != 0 || monotonic_us >= until_us) return count; \
    if (is_interrupted) return FAIL(EINTR); \
  }

int epoll_wait(int fd, struct epoll_event *events, int most, int ms) { WAIT_FOR(REAL(epoll_wait)(fd, events, most, 0), after_ms(ms)) }
int poll(struct pollfd *fds, nfds_t size, int ms) { WAIT_FOR(REAL(poll)(fds, size, 0), after_ms(ms)) }

/* The servers only ever select for reading. */
int select(int size, fd_set *readable, fd_set *writable, fd_set *failed, struct timeval *span) {
  fd_set wanted;
  if (readable) wanted = *readable;
  WAIT_FOR(readable ? (*readable = wanted, REAL(select)(size, readable, nullptr, nullptr, &(struct timeval){0})) : 0, span ? after(span) : NEVER)
}

int usleep(useconds_t us) { WAIT_FOR(0, monotonic_us + us) }
unsigned sleep(unsigned seconds) { return usleep(seconds * 1000000), 0; }
int nanosleep(const struct timespec *span, struct timespec *left) {
  if (left) *left = (struct timespec){0};
  WAIT_FOR(0, after(&(struct timeval){span->tv_sec, (span->tv_nsec + 999) / 1000}))
}

/* Postgres gets here if a process has parked with one of its internal locks, as one does while it syncs the log. */
int sem_wait(sem_t *semaphore) {
  if (!shared) return REAL(sem_wait)(semaphore);
  shared->awaited[own_pid] = semaphore;
  for (activity = CONTENDING; sem_trywait(semaphore) < 0;) park(NEVER);
  shared->awaited[own_pid] = nullptr;
  activity = IDLE;
  return 0;
}

int sem_post(sem_t *semaphore) {
  for (pid_t pid = FIRST_PID; shared && pid < shared->next_pid; pid++) {
    if (shared->awaited[pid] == semaphore) report(SIGNALLED, pid, 0, 0, nullptr, 0);
  }
  return REAL(sem_post)(semaphore);
}

/* ---- Randomness: SplitMix64 (Steele, Lea and Flood, "Fast splittable pseudorandom number generators", 2014) ---- */

static uint64_t split_mix(uint64_t *state) {
  uint64_t z = *state += 0x9e3779b97f4a7c15;
  z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
  z = (z ^ z >> 27) * 0x94d049bb133111eb;
  return z ^ z >> 31;
}

uint64_t draw_for_schedule(void) { return split_mix(&schedule); }

ssize_t getrandom(void *bytes, size_t size, unsigned flags) {
  /* Other libraries may ask before ours has started. */
  static uint64_t early;
  for (size_t index = 0; index < size; index++) ((unsigned char *)bytes)[index] = split_mix(shared ? &shared->random : &early) >> 56;
  return size;
}
int getentropy(void *bytes, size_t size) { return getrandom(bytes, size, 0), 0; }
int RAND_bytes(unsigned char *bytes, int size) { return getrandom(bytes, size, 0), 1; }
/* libuuid mixes these numbers into every UUID, and seeds them with the real id of the thread. */
long jrand48(unsigned short state[3]) {
  int32_t number;
  return getrandom(&number, sizeof number, 0), number;
}

/* ---- The working directory ----
 * Its real path differs from run to run, so the server knows it by this one. `server.ts` has the same. */

static const char home[] = "/proc/self/cwd";

/* Postgres 15 leaves its directory for a moment and needs the real path to return. It shows the one that it was given. */
char *getcwd(char *path, size_t size) {
  if (reports < 0 || is_postgres()) return REAL(getcwd)(path, size);
  return path ? strncpy(path, home, size) : strdup(home);
}

static int leads_up(const char *path) {
  for (const char *dots = strstr(path, ".."); dots; dots = strstr(dots + 1, "..")) {
    if ((dots == path || dots[-1] == '/') && (dots[2] == '/' || dots[2] == 0)) return 1;
  }
  return 0;
}

static int is_at_home(const char *path) {
  if (!strncmp(path, home, strlen(home))) path += strlen(home);
  else if (path[0] == '/') return 0;
  if (leads_up(path)) return 0;
  struct stat directory;
  return stat(".", &directory) == 0 && directory.st_dev == first_directory.st_dev && directory.st_ino == first_directory.st_ino;
}

static int is_real(const char *path) { return reports >= 0 && !is_at_home(path) && strcmp(path, "/dev/null"); }

static const char *changing(const char *path) {
  if (is_real(path)) refuse(WRITES_FILE, path);
  return path;
}

int mkdir(const char *path, mode_t mode) { return REAL(mkdir)(changing(path), mode); }
int rmdir(const char *path) { return REAL(rmdir)(changing(path)); }
int unlink(const char *path) { return REAL(unlink)(changing(path)); }
int rename(const char *from, const char *to) { return REAL(rename)(changing(from), changing(to)); }
int link(const char *from, const char *to) { return REAL(link)(changing(from), changing(to)); }
int symlink(const char *from, const char *to) { return REAL(symlink)(changing(from), changing(to)); }
int chmod(const char *path, mode_t mode) { return REAL(chmod)(changing(path), mode); }
int truncate(const char *path, off_t size) { return REAL(truncate)(changing(path), size); }
int utime(const char *path, const struct utimbuf *times) { return REAL(utime)(changing(path), times); }

static int is_in_server(const void *code) {
  Dl_info object, program;
  return dladdr(code, &object) && dladdr((void *)getauxval(AT_PHDR), &program) && object.dli_fbase == program.dli_fbase;
}

/*
 * Whether a file is to look as if it were missing. Libraries open real files on their own account, such as the configuration of OpenSSL
 * and the counter of libuuid; they may read them. If the server itself opens one, a statement or a setting has asked for it.
 */
static int is_hidden(const char *path, int is_writing, const void *caller) {
  if (is_at_home(path)) return 0;
  /* The first process reads what the scenario's settings name. */
  int is_forbidden = is_writing || (is_postgres() && own_pid != FIRST_PID && (leads_up(path) || !is_part_of_postgres(path)));
  /* The caller is looked up last: that searches all symbols of the server, and Redis reads /proc on each tick of its timer. */
  if (is_forbidden && is_real(path) && is_in_server(caller)) refuse(is_writing ? WRITES_FILE : READS_FILE, path);
  return (is_writing && is_real(path)) || !strncmp(path, "/proc/", 6) || !strncmp(path, "/sys/", 5);
}

/* ---- Files ---- */

static int is_random(const char *path) { return !strcmp(path, "/dev/urandom") || !strcmp(path, "/dev/random"); }

static long noting_full_disk(long result) {
  if (result < 0 && (errno == ENOSPC || errno == EDQUOT)) report(DISK_FULL, 0, 0, 0, nullptr, 0);
  return result;
}

static int open_random(void) {
  char bytes[4096];
  int fd = memfd_create("random", MFD_CLOEXEC);
  syscall(SYS_pwrite64, fd, bytes, getrandom(bytes, sizeof bytes, 0), 0);
  return fd;
}

int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = va_arg(rest, int);
  va_end(rest);
  if (is_random(path)) return open_random();
  if (is_hidden(path, flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC), __builtin_return_address(0))) return FAIL(ENOENT);
  return noting_full_disk(syscall(SYS_openat, AT_FDCWD, path, flags, mode));
}
ALIAS(open64, open);

FILE *fopen(const char *path, const char *mode) {
  if (is_random(path)) return fdopen(open_random(), "r");
  if (is_hidden(path, strpbrk(mode, "wa+") != nullptr, __builtin_return_address(0))) return errno = ENOENT, nullptr;
  return REAL(fopen)(path, mode);
}
ALIAS(fopen64, fopen);

/* Reports the bytes that a write is about to replace. An offset of -1 is the position of the file. */
static void before_write(int fd, off_t offset, size_t size) {
  struct stat file;
  if (reports < 0 || fd <= STDERR_FILENO || fstat(fd, &file) < 0 || !S_ISREG(file.st_mode)) return;
  if (offset < 0) offset = fcntl(fd, F_GETFL) & O_APPEND ? file.st_size : lseek(fd, 0, SEEK_CUR);
  /* The server may have opened the file for writing only. */
  char path[32];
  snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
  int source = offset < file.st_size ? syscall(SYS_openat, AT_FDCWD, path, O_RDONLY) : -1;
  for (size_t done = 0; done < size; done += CHUNK_BYTES) {
    static char old[CHUNK_BYTES];
    ssize_t count = source < 0 ? 0 : pread(source, old, size - done < CHUNK_BYTES ? size - done : CHUNK_BYTES, offset + done);
    if (done > 0 && count <= 0) break;
    report(WRITING, file.st_ino, offset + done, file.st_size, old, count < 0 ? 0 : count);
  }
  if (source >= 0) close(source);
}

ssize_t pwritev(int fd, const struct iovec *parts, int count, off_t offset) {
  size_t size = 0;
  for (int index = 0; index < count; index++) {
    if (tcp_of(fd) && send(fd, parts[index].iov_base, parts[index].iov_len, 0) < 0) return -1;
    size += parts[index].iov_len;
  }
  if (tcp_of(fd)) return size;
  before_write(fd, offset, size);
  return noting_full_disk(offset < 0 ? syscall(SYS_writev, fd, parts, count) : syscall(SYS_pwritev, fd, parts, count, offset, 0));
}
ssize_t writev(int fd, const struct iovec *parts, int count) { return pwritev(fd, parts, count, -1); }
ssize_t pwrite(int fd, const void *bytes, size_t size, off_t offset) { return pwritev(fd, &(struct iovec){(void *)bytes, size}, 1, offset); }
ssize_t write(int fd, const void *bytes, size_t size) { return pwrite(fd, bytes, size, -1); }
ALIAS(pwritev64, pwritev);
ALIAS(pwrite64, pwrite);

/* The real files never need to be durable. A crash while the sync takes time finds the writes still unsynced. */
int fsync(int fd) {
  struct stat file;
  if (fstat(fd, &file) < 0) return -1;
  if (!S_ISREG(file.st_mode)) return 0;
  take_time(SYNCING);
  report(SYNCED, file.st_ino, 0, 0, nullptr, 0);
  return 0;
}
ALIAS(fdatasync, fsync);
int syncfs(int fd) { return report(SYNCED, 0, 0, 0, nullptr, 0), 0; }
int sync_file_range(int fd, off64_t offset, off64_t size, unsigned flags) { return 0; }
