// What `stub.c` and `vdso.c` share. `layout.ts` has the same addresses.

// The virtual clock. Each reading takes a little time, so that no two are the same.
struct clock { long ns, epoch_ns, readings; };
#define CLOCK ((volatile struct clock *)0x510000000000)
#define READING_NS 20
// A thread that reads the clock this often without a system call is waiting for it.
#define READINGS_MAX 1000
// Linux does not use this number of a system call. Here, it reports such a thread.
#define POLLS_CLOCK 184
