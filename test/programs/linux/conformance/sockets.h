// What the programs with sockets share.
#include "show.h"
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

static struct sockaddr_storage address;
static socklen_t address_length;
// The two arguments that pass `address` to a call, and those that fill it in.
#define TO (struct sockaddr *)&address, address_length
#define FROM (struct sockaddr *)&address, (address_length = sizeof address, &address_length)

// Changes the host of `address`, and keeps its port.
static void aim_at(const char *host) {
  struct sockaddr_in6 six = {AF_INET6, ((struct sockaddr_in *)&address)->sin_port};
  struct sockaddr_in four = {AF_INET, six.sin6_port};
  if (inet_pton(AF_INET, host, &four.sin_addr)) memcpy(&address, &four, address_length = sizeof four);
  if (inet_pton(AF_INET6, host, &six.sin6_addr)) memcpy(&address, &six, address_length = sizeof six);
}

static void show_host(void) {
  void *host = address.ss_family == AF_INET ? (void *)&((struct sockaddr_in *)&address)->sin_addr : &((struct sockaddr_in6 *)&address)->sin6_addr;
  printf("%s in %d bytes\n", inet_ntop(address.ss_family, host, buffer, 100), address_length);
}

// A socket on a free port, at which `address` then points.
static int bound(int type, const char *host) {
  memset(&address, 0, sizeof address);
  aim_at(host);
  int fd = socket(address.ss_family, type, 0);
  bind(fd, TO);
  getsockname(fd, FROM);
  return fd;
}

static int option(int fd, int level, int name) {
  int value;
  return getsockopt(fd, level, name, &value, &(socklen_t){sizeof value}) < 0 ? -1 : value;
}

static int set_option(int fd, int level, int name, int value) { return setsockopt(fd, level, name, &value, sizeof value); }
