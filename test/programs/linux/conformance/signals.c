#include "show.h"
#include <setjmp.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <xmmintrin.h>

static int ends[2];
static volatile int ticks;
static siginfo_t last;
static sigjmp_buf escape;
static char stack[1 << 16];

static void handle(int signal, void *handler, int flags) {
  sigaction(signal, &(struct sigaction){.sa_sigaction = handler, .sa_flags = flags | SA_SIGINFO}, NULL);
}

static void note(int signal, siginfo_t *info) { last = *info; }
static void print(int signal, siginfo_t *info) { printf("signal %d, code %d\n", signal, info->si_code); }
static void feed_at_third(int signal) { if (++ticks == 3) write(ends[1], "x", 1); }
static void show_rounding(int signal) { SHOW(_MM_GET_ROUNDING_MODE()); }
static void tick(long us) { setitimer(ITIMER_REAL, &(struct itimerval){{0, us}, {0, us}}, NULL); }

static void recover(int signal, siginfo_t *info) {
  stack_t current;
  sigaltstack(NULL, &current);
  printf("signal %d, code %d, on the other stack %d\n", signal, info->si_code, current.ss_flags);
  SHOW(sigaltstack(&(stack_t){stack, 0, sizeof stack}, NULL));
  last = *info;
  siglongjmp(escape, 1);
}

static int overflow(volatile char *outer) {
  volatile char frame[1000] = {*outer};
  return overflow(frame) + 1;
}

static void masks(void) {
  sigset_t all, none, pending;
  sigfillset(&all), sigemptyset(&none);
  handle(SIGUSR1, print, 0), handle(SIGRTMIN, print, 0);
  sigprocmask(SIG_SETMASK, &all, NULL);
  for (int round = 0; round < 2; round++) kill(getpid(), SIGUSR1), sigqueue(getpid(), SIGRTMIN, (union sigval){round});
  SHOW(sigpending(&pending) + sigismember(&pending, SIGUSR1));
  SHOW(sigsuspend(&none));
  raise(SIGUSR1);
  SHOW(ppoll(NULL, 0, NULL, &none));
  sigqueue(getpid(), SIGUSR2, (union sigval){42});
  SHOW(sigwaitinfo(&all, &last));
  SHOW(last.si_value.sival_int);
  SHOW(sigtimedwait(&all, NULL, &(struct timespec){0, 1000}));
  raise(SIGTSTP), raise(SIGCONT);
  SHOW(sigpending(&pending) + sigismember(&pending, SIGTSTP));
  sigprocmask(SIG_SETMASK, &none, NULL);
  CHILD(handle(SIGUSR1, print, SA_RESETHAND); raise(SIGUSR1); raise(SIGUSR1));
  CHILD(handle(SIGUSR1, show_rounding, 0); _MM_SET_ROUNDING_MODE(_MM_ROUND_UP); raise(SIGUSR1); show_rounding(0));
}

static void interruptions(void) {
  struct timespec rest;
  pipe(ends);
  handle(SIGALRM, note, 0), tick(2000);
  SHOW(read(ends[0], buffer, 1));
  SHOW(last.si_code);
  SHOW(write(ends[1], buffer, 100000));
  read(ends[0], buffer, 100000);
  handle(SIGALRM, feed_at_third, SA_RESTART);
  SHOW(read(ends[0], buffer, 1));
  SHOW(poll(NULL, 0, -1));
  SHOW(nanosleep(&(struct timespec){1000}, &rest));
  SHOW(rest.tv_sec > 900);
  tick(0);
  SHOW(alarm(1000));
  SHOW(alarm(0) > 900);
  timer_t timer;
  sigset_t set;
  sigemptyset(&set), sigaddset(&set, SIGRTMIN), sigprocmask(SIG_BLOCK, &set, NULL);
  timer_create(CLOCK_MONOTONIC, &(struct sigevent){{7}, SIGRTMIN, SIGEV_SIGNAL}, &timer);
  timer_settime(timer, 0, &(struct itimerspec){{0, 1000000}, {0, 1000000}}, NULL);
  usleep(20000);
  SHOW(sigwaitinfo(&set, &last));
  printf("code %d, value %d, has overrun %d\n", last.si_code, last.si_value.sival_int, timer_getoverrun(timer) > 0);
  SHOW(timer_delete(timer));
}

static void faults(void) {
  SHOW(sigaltstack(&(stack_t){stack, 0, 100}, NULL));
  SHOW(sigaltstack(&(stack_t){stack, 77, sizeof stack}, NULL));
  SHOW(sigaltstack(&(stack_t){stack, 0, sizeof stack}, NULL));
  handle(SIGSEGV, recover, SA_ONSTACK), handle(SIGFPE, recover, 0);
  char *page = mmap(NULL, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  volatile int zero = 0;
  if (!sigsetjmp(escape, 1)) page[5] = 1;
  SHOW((char *)last.si_addr - page);
  if (!sigsetjmp(escape, 1)) zero = 7 / zero;
  CHILD(handle(SIGSEGV, _exit, SA_ONSTACK); overflow(""));
  CHILD(abort());
  CHILD(__builtin_trap());
}

static void stops(void) {
  int status;
  pid_t child = START(_exit(read(ends[0], buffer, 1)));
  kill(child, SIGSTOP);
  SHOW(waitpid(child, &status, WUNTRACED) == child && WIFSTOPPED(status));
  write(ends[1], "x", 1);
  SHOW(waitpid(child, &status, WUNTRACED | WNOHANG));
  SHOW(read(ends[0], buffer, 1));
  kill(child, SIGCONT);
  SHOW(waitpid(child, &status, WCONTINUED) == child && WIFCONTINUED(status));
  handle(SIGCHLD, note, SA_NOCLDSTOP | SA_RESTART);
  last.si_signo = 0;
  kill(child, SIGSTOP), waitpid(child, &status, WUNTRACED);
  SHOW(last.si_signo);
  kill(child, SIGKILL);
  SHOW(ending_of(child));
}

int main(void) {
  masks();
  interruptions();
  faults();
  stops();
}
