#include "sockets.h"
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>

static void datagrams(const char *host) {
  int server = bound(SOCK_DGRAM, host), client = socket(address.ss_family, SOCK_DGRAM, 0);
  SHOW(write(client, "x", 1));
  SHOW(bind(socket(address.ss_family, SOCK_DGRAM, 0), TO));
  SHOW(sendto(client, buffer, 66000, 0, TO));
  SHOW(sendto(client, "hello", 5, 0, TO));
  SHOW(unread(await(server, POLLIN)));
  SHOW(recv(server, buffer, 1, MSG_PEEK | MSG_TRUNC));
  SHOW(read(server, buffer, 0));
  SHOW(connect(client, TO));
  BYTES(recvfrom(server, buffer, 3, MSG_DONTWAIT, FROM));
  show_host();
  SHOW(sendto(server, "", 0, 0, TO));
  SHOW(recv(client, buffer, 10, 0));
  struct mmsghdr batch[2] = {{{.msg_iov = &(struct iovec){buffer, 2}, .msg_iovlen = 1}}};
  batch[1] = batch[0];
  SHOW(sendmmsg(client, batch, 2, 0));
  SHOW(recvmmsg(server, batch, 2, 0, NULL));
  close(server);
  SHOW(write(client, "x", 1));
  SHOW(ready(await(client, POLLIN)));
  SHOW(read(client, buffer, 1));
  SHOW(shutdown(client, SHUT_WR) + send(client, "x", 1, MSG_NOSIGNAL));
}

static void names(void) {
  struct addrinfo *found;
  SHOW(getaddrinfo("localhost", "80", &(struct addrinfo){.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, &found));
  memcpy(&address, found->ai_addr, address_length = found->ai_addrlen), show_host();
  struct ifaddrs *entry;
  SHOW(getifaddrs(&entry));
  for (; entry != NULL; entry = entry->ifa_next)
    if (strcmp(entry->ifa_name, "lo") == 0 && entry->ifa_addr->sa_family == AF_INET)
      memcpy(&address, entry->ifa_netmask, sizeof(struct sockaddr_in)), show_host();
  SHOW(if_nametoindex("lo"));
  SHOW(if_nametoindex("missing"));
}

int main(void) {
  datagrams("127.0.0.1");
  datagrams("::1");
  names();
}
