// Takes the place of the kernel's vDSO, so that reading the virtual clock needs no trap.
#include "stub.h"

static long call(long number, long a, void *b) {
  asm volatile("syscall" : "+a"(number) : "D"(a), "S"(b) : "rcx", "r11", "memory");
  return number;
}

static long now(int is_wall_clock) {
  if (++CLOCK->readings > READINGS_MAX) call(POLLS_CLOCK, 0, 0);
  return (CLOCK->ns += READING_NS) + (is_wall_clock ? CLOCK->epoch_ns : 0);
}

int __vdso_clock_gettime(int id, long *to) {
  int is_wall_clock = id == 0 || id == 5, is_monotonic = id == 1 || id == 4 || id == 6 || id == 7;
  if (!is_wall_clock && !is_monotonic) return call(228, id, to);
  long ns = now(is_wall_clock);
  to[0] = ns / 1000000000, to[1] = ns % 1000000000;
  return 0;
}

int __vdso_gettimeofday(long *to, long *zone) {
  long us = now(1) / 1000;
  if (to) to[0] = us / 1000000, to[1] = us % 1000000;
  if (zone) *zone = 0;
  return 0;
}

long __vdso_time(long *to) {
  long seconds = now(1) / 1000000000;
  return to ? *to = seconds : seconds;
}
