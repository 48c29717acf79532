#include "sockets.h"

static int listener, client, server;

static void connect_pair(void) {
  getsockname(listener, FROM);
  connect(client = socket(AF_INET, SOCK_STREAM, 0), TO);
  server = accept(listener, NULL, NULL);
}

static void connecting(void) {
  listener = bound(SOCK_STREAM, "127.0.0.1");
  client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(ready(client));
  SHOW(read(client, buffer, 1));
  SHOW(read(client, buffer, 0));
  SHOW(write(client, "x", 1));
  SHOW(bind(client, TO));
  SHOW(connect(socket(AF_INET, SOCK_STREAM, 0), TO));
  SHOW(connect(client, TO));
  SHOW(ready(await(client, POLLOUT)));
  SHOW(option(client, SOL_SOCKET, SO_ERROR));
  SHOW(option(client, SOL_SOCKET, SO_ERROR));
  SHOW(accept(listener, NULL, NULL));
  SHOW(listen(listener, 5) + option(listener, SOL_SOCKET, SO_ACCEPTCONN));
  client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(connect(client, TO));
  SHOW(ready(await(client, POLLOUT)));
  SHOW(connect(client, TO));
  SHOW(connect(client, TO));
  SHOW(fcntl(accept4(listener, FROM, SOCK_NONBLOCK), F_GETFL));
  show_host();
  SHOW(set_option(client, IPPROTO_TCP, TCP_NODELAY, 5) + option(client, IPPROTO_TCP, TCP_NODELAY));
  SHOW(set_option(client, IPPROTO_TCP, TCP_KEEPIDLE, -1));
  SHOW(set_option(client, IPPROTO_TCP, TCP_KEEPINTVL, 0));
  SHOW(set_option(client, IPPROTO_IPV6, IPV6_V6ONLY, 1));
  aim_at("192.0.2.1");
  SHOW(bind(socket(AF_INET, SOCK_STREAM, 0), TO));
}

static void transferring(void) {
  connect_pair();
  SHOW(recv(server, buffer, 10, MSG_DONTWAIT));
  write(client, "hello", 5);
  BYTES(recv(server, buffer, 3, MSG_PEEK));
  SHOW(unread(server));
  pid_t child = START(usleep(2000); write(client, " world", 6));
  BYTES(recv(server, buffer, 8, MSG_PEEK | MSG_WAITALL));
  BYTES(recv(server, buffer, 11, MSG_WAITALL));
  ending_of(child);
  child = START(for (int round = 0; round < 8; round++) write(client, buffer, sizeof buffer); shutdown(client, SHUT_WR));
  SHOW(drain(server) + ending_of(child));
  SHOW(ready(server));
  SHOW(write(client, "x", 1));
  setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 2000}, sizeof(struct timeval));
  SHOW(read(client, buffer, 1));
  while (send(server, buffer, sizeof buffer, MSG_DONTWAIT) > 0) continue;
  SHOW(errno == EAGAIN);
}

static void ending(void) {
  connect_pair();
  write(client, "unread", 6);
  close(await(server, POLLIN));
  SHOW(ready(await(client, POLLIN)));
  SHOW(read(client, buffer, 1));
  SHOW(read(client, buffer, 1));
  SHOW(write(client, "x", 1));
  SHOW(getpeername(client, FROM));

  connect_pair();
  close(server);
  SHOW(read(client, buffer, 1));
  SHOW(write(client, "x", 1));
  SHOW(ready(await(client, 0)));
  SHOW(write(client, "x", 1));

  connect_pair();
  setsockopt(server, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  close(server);
  SHOW(read(client, buffer, 1));

  connect_pair();
  shutdown(client, SHUT_WR);
  SHOW(read(server, buffer, 1) + close(server));
  SHOW(ready(await(client, POLLIN)));
  SHOW(shutdown(client, SHUT_RDWR));
}

static void dual_stack(void) {
  listen(listener = bound(SOCK_STREAM, "::"), 5);
  const char *hosts[] = {"127.0.0.1", "::1", "::ffff:127.0.0.1"};
  for (int index = 0; index < 3; index++) {
    getsockname(listener, FROM), aim_at(hosts[index]);
    SHOW(connect(client = socket(address.ss_family, SOCK_STREAM, 0), TO));
    server = accept(listener, FROM), show_host();
    getsockname(server, FROM), show_host();
    getsockname(client, FROM), show_host();
  }
  listen(bound(SOCK_STREAM, "::1"), 5), aim_at("127.0.0.1");
  SHOW(connect(socket(AF_INET, SOCK_STREAM, 0), TO));
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  connecting();
  transferring();
  ending();
  dual_stack();
}
