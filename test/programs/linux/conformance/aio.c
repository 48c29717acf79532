#include "show.h"
#include <linux/aio_abi.h>
#include <pthread.h>
#include <sys/eventfd.h>

static aio_context_t context;

static void perform(struct iocb request) {
  struct io_event event;
  if (SHOW(syscall(SYS_io_submit, context, 1, &(struct iocb *){&request})) < 0) return;
  SHOW(syscall(SYS_io_getevents, context, 1, 1, &event, NULL));
  printf("data %lld, result %lld\n", event.data, event.res);
}

static void *await_event(void *unused) {
  return (void *)(syscall(SYS_io_getevents, context, 2, 2, buffer, NULL) < 0 ? (long)errno : 0);
}

int main(void) {
  int fd = open("file", O_RDWR | O_CREAT, 0666), counter = eventfd(0, 0);
  SHOW(syscall(SYS_io_setup, 0, &context));
  SHOW(syscall(SYS_io_setup, 8, &context));
  struct iocb request = {.aio_data = 7, .aio_lio_opcode = IOCB_CMD_PWRITE, .aio_fildes = fd, .aio_buf = (long)"hello", .aio_nbytes = 5};
  perform(request);
  request.aio_fildes = open("file", O_RDONLY), perform(request);
  request.aio_fildes = open("file", O_WRONLY | O_APPEND), perform(request);
  request.aio_fildes = fd, request.aio_offset = -1, perform(request);
  perform((struct iocb){.aio_lio_opcode = IOCB_CMD_FDSYNC, .aio_fildes = fd, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = counter});
  SHOW(read(counter, buffer, 8));
  perform((struct iocb){.aio_lio_opcode = IOCB_CMD_PREAD, .aio_fildes = fd, .aio_buf = (long)buffer, .aio_nbytes = 99, .aio_offset = 1});
  puts(buffer);
  SHOW(syscall(SYS_io_getevents, context, 1, 1, buffer, &(struct timespec){0, 1000000}));
  request.aio_offset = 0;
  SHOW(syscall(SYS_io_submit, context, 2, (struct iocb *[]){&request, &(struct iocb){.aio_fildes = 99}}));
  SHOW(syscall(SYS_io_destroy, context));
  SHOW(syscall(SYS_io_destroy, context));

  pthread_t waiter;
  void *error;
  context = 0, syscall(SYS_io_setup, 8, &context);
  pthread_create(&waiter, NULL, await_event, NULL);
  usleep(10000);
  SHOW(syscall(SYS_io_destroy, context));
  pthread_join(waiter, &error);
  SHOW(error == (void *)EINVAL);
}
