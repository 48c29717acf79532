// Shows what a program notices of the choices that Linux leaves open. With all of them on, it prints the same as on a real Linux.
#include "conformance/sockets.h"

// Serves one connection, closes everything, and binds the same port again.
static void rebind(const char *title, int old_reuses, int new_reuses, int closes_first, int is_unread) {
  int listener = bound(SOCK_STREAM, "127.0.0.1"), client = socket(AF_INET, SOCK_STREAM, 0);
  set_option(listener, SOL_SOCKET, SO_REUSEADDR, old_reuses);
  listen(listener, 5);
  connect(client, TO);
  int served = accept(listener, NULL, NULL);
  if (is_unread) write(client, "x", 1), await(served, POLLIN);
  close(listener);
  close(closes_first ? served : client);
  close(await(closes_first ? client : served, POLLRDHUP));
  usleep(100000);
  int again = socket(AF_INET, SOCK_STREAM, 0);
  set_option(again, SOL_SOCKET, SO_REUSEADDR, new_reuses);
  show(title, bind(again, TO));
}

int main(void) {
  rebind("closed first", 0, 0, 1, 0);
  rebind("only the new socket reuses", 0, 1, 1, 0);
  rebind("only the old socket reuses", 1, 0, 1, 0);
  rebind("both reuse", 1, 1, 1, 0);
  rebind("closed second", 0, 0, 0, 0);
  rebind("reset", 0, 0, 1, 1);

  int listener = bound(SOCK_STREAM, "127.0.0.1"), client, connected = 0;
  listen(listener, 2);
  for (int count = 0; count < 4; count++) {
    connect(client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), TO);
    connected += poll(&(struct pollfd){client, POLLOUT}, 1, 300);
  }
  show("connected", connected);
  accept(listener, NULL, NULL);
  show("the last one gets through later", option(await(client, POLLOUT), SOL_SOCKET, SO_ERROR));
}
