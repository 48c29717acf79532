#include "sockets.h"
#include <sys/un.h>

static int ends[2];

// A leading @ stands for the abstract namespace.
static void name(const char *path) {
  struct sockaddr_un *named = (void *)&address;
  named->sun_family = AF_UNIX, address_length = 2 + strlen(strcpy(named->sun_path, path));
  if (path[0] == '@') named->sun_path[0] = 0;
}

static void connections(int type, const char *path) {
  int listener = socket(AF_UNIX, type, 0), client = socket(AF_UNIX, type, 0);
  name(path);
  SHOW(connect(client, TO));
  SHOW(bind(listener, TO));
  SHOW(bind(client, TO));
  SHOW(connect(client, TO));
  SHOW(listen(listener, 5) + connect(client, TO));
  SHOW(connect(client, TO));
  SHOW(connect(listener, TO));
  SHOW(connect(socket(AF_UNIX, SOCK_DGRAM, 0), TO));
  SHOW(write(client, "one", 3) + write(client, "two", 3));
  int server = accept(listener, FROM);
  SHOW(address_length);
  SHOW(unread(server));
  BYTES(read(server, buffer, 4));
  SHOW(option(server, SOL_SOCKET, SO_PEERCRED) == getpid());
  close(server);
  SHOW(ready(client));
  SHOW(read(client, buffer, 1));
  SHOW(read(client, buffer, 1));
  SHOW(send(client, "x", 1, MSG_NOSIGNAL));
}

static void datagrams(void) {
  int server = socket(AF_UNIX, SOCK_DGRAM, 0), client = socket(AF_UNIX, SOCK_DGRAM, 0);
  name("client"), bind(client, TO), name("server"), bind(server, TO);
  SHOW(sendto(client, "hello", 5, 0, TO) + connect(client, TO));
  BYTES(recvfrom(server, buffer, 3, 0, FROM));
  puts(((struct sockaddr_un *)&address)->sun_path);
  SHOW(sendto(socket(AF_UNIX, SOCK_DGRAM, 0), "x", 1, 0, TO));
  pid_t sender = START(for (int round = 0; round < 20; round++) sendto(socket(AF_UNIX, SOCK_DGRAM, 0), buffer, 50000, 0, (name("server"), (void *)&address), 8));
  usleep(2000);
  long total = 0;
  for (int round = 0; round < 20; round++) total += read(server, buffer, sizeof buffer);
  SHOW(total + ending_of(sender));
  close(server);
  SHOW(write(client, "x", 1));
  SHOW(write(client, "x", 1));
}

static void descriptors(void) {
  int passed[2];
  struct { struct cmsghdr header; int fds[2]; } control = {{CMSG_LEN(8), SOL_SOCKET, SCM_RIGHTS}};
  struct msghdr message = {.msg_iov = &(struct iovec){buffer, 2}, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control};
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends), pipe(passed);
  control.fds[0] = control.fds[1] = passed[1];
  for (int round = 0; round < 3; round++) SHOW(sendmsg(ends[0], &message, 0));
  close(passed[1]);
  SHOW(recvmsg(ends[1], &message, MSG_CMSG_CLOEXEC));
  SHOW(fcntl(control.fds[1], F_GETFD) + write(control.fds[0], "passed", 6));
  close(control.fds[0]), close(control.fds[1]);
  message.msg_controllen = CMSG_LEN(4);
  SHOW(recvmsg(ends[1], &message, 0));
  SHOW(message.msg_flags + close(control.fds[0]));
  SHOW(ready(passed[0]));
  close(ends[1]);
  SHOW(drain(passed[0]));
}

int main(void) {
  char abstract[50];
  sprintf(abstract, "@skerry-conformance-%d", getpid());
  connections(SOCK_STREAM, "stream");
  connections(SOCK_SEQPACKET, abstract);
  datagrams();
  descriptors();
}
