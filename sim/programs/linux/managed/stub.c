// An empty process that obeys `managed-process.ts`. It has one real thread. The threads of the program that is loaded into it are saved
// registers, so only one of them runs at a time. Each system call outside this file raises SIGSYS, and is reported instead of made.
#define _GNU_SOURCE
#include <cpuid.h>
#include <errno.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <ucontext.h>
#include "stub.h"

enum { CALL, FORK, CPUID, RUN, ROAM };
enum { SET_FS = 0x1002, HAS_RESTORER = 0x4000000, SPIN_SECONDS = 3, THREADS_MAX = 4096 };

struct thread { gregset_t registers; long fs; char vectors[3904]; };
#define THREADS ((struct thread *)0x510000002000)

// The atomic instructions whose prefix `lock` is a breakpoint, sorted by address. See `lock-pauses.ts`, which fills this in.
enum { LOCK_REACHED = -65, LOCK_IS_BUSY = -66, LOCKS_MAX = 1 << 16, LOCK_HITS_MAX = 64, SAME_TURN_NS = 50000 };
struct lock { long at; int hits, stack_mask; };
struct locks { long count, aims_at_all; struct lock all[LOCKS_MAX]; };
#define LOCKS ((struct locks *)(THREADS + THREADS_MAX))

// Commands arrive at the first descriptor, and reports leave by the last. skerry opens the two between them through /proc.
static int pipes[4] = {3, -1, -1, 4};
static long slot, thread_id, quiet_seconds, next_address = 0x200000000000;
static char handler_stack[1 << 16];

static long call(long number, long a, long b, long c, long d, long e, long f) {
  register long r10 asm("r10") = d, r8 asm("r8") = e, r9 asm("r9") = f;
  asm volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9) : "rcx", "r11", "memory");
  return number;
}
#define CALL6(number, a, b, c, d, e, f, ...) call(number, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f))
#define SYS(name, ...) CALL6(SYS_##name, __VA_ARGS__, 0, 0, 0, 0, 0, 0)

static void copy(void *to, const void *from, long count) {
  asm volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(count) : : "memory");
}

// Addresses are chosen here, so the kernel's randomisation does not matter. Nor does the memory of the real machine.
static long map(long at, long size, long protection, long flags, long fd, long offset) {
  if (flags & MAP_HUGETLB) return -ENOMEM;
  flags = (flags & ~(MAP_LOCKED | MAP_POPULATE | MAP_GROWSDOWN)) | MAP_NORESERVE;
  if (flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) return SYS(mmap, at, size, protection, flags, fd, offset);
  flags |= MAP_FIXED_NOREPLACE, at &= ~4095L;
  if (at >= 1 << 16 && at + size < 0x500000000000 && SYS(mmap, at, size, protection, flags, fd, offset) == at) return at;
  long low_address = 1L << 30, *next = flags & MAP_32BIT ? &low_address : &next_address;
  for (; size >= 0 && *next + size <= (flags & MAP_32BIT ? 1L << 31 : 0x500000000000); *next += 1 << 20) {
    if ((at = SYS(mmap, *next, size, protection, flags, fd, offset)) == -EEXIST) continue;
    if (at > 0) *next += (size + 4095) & ~4095L;
    return at;
  }
  return -ENOMEM;
}

static long remap(long at, long size, long new_size, long flags, long to) {
  if ((flags & (MREMAP_MAYMOVE | MREMAP_FIXED)) != MREMAP_MAYMOVE) return SYS(mremap, at, size, new_size, flags, to);
  long result = flags == MREMAP_MAYMOVE ? SYS(mremap, at, size, new_size) : -ENOMEM;
  if (result != -ENOMEM) return result;
  to = map(0, new_size, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return to < 0 ? to : SYS(mremap, at, size, new_size, flags | MREMAP_FIXED, to);
}

// Makes a real system call. `words` holds its number and its arguments.
static long pass(long *words) {
  if (words[0] == SYS_mmap) return map(words[1], words[2], words[3], (int)words[4], words[5], words[6]);
  if (words[0] == SYS_mremap) return remap(words[1], words[2], words[3], (int)words[4], words[5]);
  return call(words[0], words[1], words[2], words[3], words[4], words[5], words[6]);
}

// Whether a call only concerns the memory or the registers of this process.
static int is_private(long *words) {
  if (words[0] == SYS_mmap) return (words[4] & (MAP_ANONYMOUS | MAP_SHARED)) == MAP_ANONYMOUS;
  if (words[0] == SYS_arch_prctl) return (int)words[1] == SET_FS;
  if (words[0] == SYS_madvise) return (int)words[3] == MADV_DONTNEED;
  return words[0] == SYS_mprotect || words[0] == SYS_munmap;
}

static void answer(long a, long b, long c, long d) { SYS(write, pipes[3], ((long[]){a, b, c, d}), 32); }

static void fork_managed(long flags) {
  int new[4];
  long pid = SYS(pipe, new) ?: SYS(pipe, new + 2) ?: SYS(clone, SIGCHLD | flags);
  for (int i = 0; i < 4; i++) SYS(close, pid == 0 ? pipes[i] : new[i]);
  if (pid != 0) return answer(pid, new[1], new[2], 0);
  copy(pipes, new, sizeof new);
  SYS(prctl, PR_SET_PDEATHSIG, SIGKILL);
  SYS(setitimer, ITIMER_PROF, (&(struct itimerval){{1, 0}, {1, 0}}));
}

// Lets Linux move this process within a mask, and returns where it is then. During the sleep, skerry's own thread comes to rest, too.
static long roam(long mask_bytes, long mask) {
  unsigned processor;
  SYS(sched_setaffinity, 0, mask_bytes, mask);
  SYS(nanosleep, ((long[]){0, 100000}));
  return SYS(getcpu, &processor) ?: processor;
}

// Carries out commands until one lets a thread run.
static void obey(void) {
  for (long command[8];;) {
    if (SYS(read, pipes[0], command, sizeof command) != sizeof command) SYS(exit_group, 0);
    if (command[0] == CALL) answer(pass(command + 1), 0, 0, 0);
    if (command[0] == FORK) fork_managed(command[1]);
    if (command[0] == ROAM) answer(roam(command[1], command[2]), 0, 0, 0);
    if (command[0] == CPUID) {
      unsigned a, b, c, d;
      __cpuid_count(command[1], command[2], a, b, c, d);
      answer(a, b, c, d);
    }
    if (command[0] != RUN) continue;
    slot = command[1], thread_id = command[2], quiet_seconds = 0;
    CLOCK->ns = command[3], CLOCK->epoch_ns = command[4] * 1000, CLOCK->readings = 0;
    if (command[5]) THREADS[slot].registers[REG_RAX] = command[6];
    return;
  }
}

// Carries out rdtsc and rdtscp, which have been made to fault. The counter runs at 1 GHz.
static int read_counter(greg_t *registers) {
  unsigned char *code = (void *)registers[REG_RIP];
  int is_rdtscp = code[0] == 0x0f && code[1] == 0x01 && code[2] == 0xf9;
  if (!is_rdtscp && !(code[0] == 0x0f && code[1] == 0x31)) return 0;
  long ticks = CLOCK->ns += READING_NS;
  registers[REG_RAX] = (unsigned)ticks, registers[REG_RDX] = ticks >> 32, registers[REG_RIP] += 2 + is_rdtscp;
  if (is_rdtscp) registers[REG_RCX] = 0;
  return 1;
}

// The address on which an instruction works. `code` follows its prefix `lock`: perhaps REX, two bytes of opcode, and ModRM.
static long operand_of(unsigned char *code, greg_t *registers) {
  static const char numbered[] = {REG_RAX, REG_RCX, REG_RDX, REG_RBX, REG_RSP, REG_RBP, REG_RSI, REG_RDI,
                                  REG_R8,  REG_R9,  REG_R10, REG_R11, REG_R12, REG_R13, REG_R14, REG_R15};
  int rex = *code == 0x0f ? 0 : *code++, mode = code[2] >> 6, base = code[2] & 7, has_index = base == 4;
  long at = 0;
  code += 3;
  if (has_index) {
    int index = (*code >> 3 & 7) | (rex & 2) << 2;
    if (index != 4) at = registers[(int)numbered[index]] << (*code >> 6);
    base = *code++ & 7;
  }
  if (mode == 0 && base == 5) return (has_index ? at : (long)code + 4) + *(int *)code;
  return at + registers[(int)numbered[base | (rex & 1) << 3]] + (mode == 1 ? *(signed char *)code : mode == 2 ? *(int *)code : 0);
}

// Whether this thread has just used the same lock, or one beside it. It is then probably between two critical sections.
static int has_just_used(long at) {
  static struct { long line, slot, ns; } uses[61];
  __auto_type use = &uses[(unsigned long)(at >> 6) % 61];
  int is_repeated = use->line == at >> 6 && use->slot == slot && CLOCK->ns - use->ns < SAME_TURN_NS;
  use->line = at >> 6, use->slot = slot, use->ns = CLOCK->ns;
  return is_repeated;
}

// What to report about a breakpoint, or 0 for nothing. The more often a place has been worth a pause, the more rarely it is reported.
static long pass_breakpoint(greg_t *registers) {
  static unsigned counts[4093];
  unsigned char *code = (void *)registers[REG_RIP];
  struct lock *lock = LOCKS->all;
  long at = (long)code - 1;
  for (long count = LOCKS->count; count > 1; count -= count / 2)
    if (lock[count / 2].at <= at) lock += count / 2;
  if (lock->at != at) return -SIGTRAP;
  if (++lock->hits > LOCK_HITS_MAX) return lock->hits = 0, LOCK_IS_BUSY;
  int compares = code[*code == 0x0f ? 1 : 2] >> 4 == 0xb;
  if (!(has_just_used(operand_of(code, registers)) && compares) && !LOCKS->aims_at_all) return 0;
  unsigned count = ++counts[(unsigned long)(at + 67 * (registers[REG_RSP] & lock->stack_mask)) % 4093];
  return count % (1 + count / 32) == 0 ? LOCK_REACHED : 0;
}

static void trapped(int signal, siginfo_t *info, ucontext_t *context) {
  greg_t *registers = context->uc_mcontext.gregs;
  if (signal == SIGPROF && ++quiet_seconds <= SPIN_SECONDS) return;
  long kind = signal == SIGSYS && info->si_arch == AUDIT_ARCH_X86_64 ? (unsigned)info->si_syscall : -(long)signal;
  if (signal == SIGSEGV && info->si_code == SI_KERNEL && read_counter(registers)) {
    if (++CLOCK->readings <= READINGS_MAX / 10) return;
    kind = -SIGVTALRM;
  }
  if (signal == SIGTRAP && (kind = pass_breakpoint(registers)) == 0) return;
  long report[] = {kind, registers[REG_RDI], registers[REG_RSI], registers[REG_RDX], registers[REG_R10], registers[REG_R8],
                   registers[REG_R9], CLOCK->ns, (long)info->si_addr, info->si_code};
  if (kind == SYS_gettid || is_private(report)) {
    registers[REG_RAX] = kind == SYS_gettid ? thread_id : pass(report);
    return;
  }
  char *vectors = (void *)context->uc_mcontext.fpregs;
  // The kernel notes the size of these registers in their unused bytes.
  unsigned long vector_bytes = *(unsigned *)(vectors + 468);
  if (vector_bytes > sizeof THREADS->vectors) SYS(exit_group, 1);
  copy(THREADS[slot].registers, registers, sizeof(gregset_t)), copy(THREADS[slot].vectors, vectors, vector_bytes);
  asm volatile("rdfsbase %0" : "=r"(THREADS[slot].fs));
  SYS(write, pipes[3], report, sizeof report);
  obey();
  copy(registers, THREADS[slot].registers, sizeof(gregset_t)), copy(vectors, THREADS[slot].vectors, vector_bytes);
  asm volatile("wrfsbase %0" : : "r"(THREADS[slot].fs));
}

__attribute__((visibility("hidden"))) void restore(void);
asm(".text; .globl _start; _start: call start; restore: mov $15, %eax; syscall");

void start(void) {
  long shared_bytes = (char *)(LOCKS + 1) - (char *)CLOCK;
  map((long)CLOCK, shared_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0);
  SYS(setrlimit, RLIMIT_CORE, (&(struct rlimit){0, 0}));
  SYS(sigaltstack, (&(stack_t){handler_stack, 0, sizeof handler_stack}));
  long action[] = {(long)trapped, SA_SIGINFO | SA_ONSTACK | HAS_RESTORER, (long)restore, -1};
  static const int caught[] = {SIGSYS, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGPROF};
  for (int i = 0; i < 7; i++) SYS(rt_sigaction, caught[i], action, 0, 8);
  struct sock_filter rules[] = {
      // Loads the upper half of the caller's address.
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 12),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (long)start >> 32, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP),
  };
  if (SYS(prctl, PR_SET_NO_NEW_PRIVS, 1) ?: SYS(seccomp, SECCOMP_SET_MODE_FILTER, 0, (&(struct sock_fprog){4, rules})))
    SYS(exit_group, 1);
  // Enters the handler, whose first report says that all is well.
  __builtin_trap();
}
