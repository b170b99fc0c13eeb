/*
 * The least that a server does for a fetch: it sends a chunk of a file to a socket, by reading and writing it or with sendfile.
 * Usage: copy-loop FILE CHUNK_BYTES copy|sendfile. Prints its port and serves one connection. Each request is an empty frame, and
 * each response is a frame with the next chunk. An empty response marks the end, and the file then starts again.
 */
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <unistd.h>

static int accept_one(void) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  socklen_t length = sizeof address;
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (struct sockaddr *)&address, length) != 0 || listen(listener, 1) != 0) err(1, "listen");
  getsockname(listener, (struct sockaddr *)&address, &length);
  printf("%d\n", ntohs(address.sin_port));
  fflush(stdout);
  int client = accept(listener, NULL, NULL), on = 1;
  if (client < 0) err(1, "accept");
  setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return client;
}

static ssize_t copy_chunk(int client, int file, off_t position, size_t bytes, uint32_t *frame) {
  ssize_t size = pread(file, frame + 1, bytes, position);
  if (size < 0) err(1, "read");
  *frame = htonl(size);
  if (write(client, frame, sizeof *frame + size) != (ssize_t)sizeof *frame + size) err(1, "write");
  return size;
}

static ssize_t send_chunk(int client, int file, off_t position, size_t bytes) {
  uint32_t header = htonl(bytes);
  if (send(client, &header, sizeof header, bytes > 0 ? MSG_MORE : 0) != sizeof header) err(1, "send");
  if (sendfile(client, file, &position, bytes) != (ssize_t)bytes) err(1, "sendfile");
  return bytes;
}

int main(int count, char **arguments) {
  if (count != 4) errx(2, "usage: copy-loop FILE CHUNK_BYTES copy|sendfile");
  int file = open(arguments[1], O_RDONLY);
  if (file < 0) err(1, "%s", arguments[1]);
  size_t chunk_bytes = strtoul(arguments[2], NULL, 10);
  uint32_t request, *frame = malloc(sizeof *frame + chunk_bytes);
  int client = accept_one();
  int copies = strcmp(arguments[3], "copy") == 0;
  off_t position = 0, end = lseek(file, 0, SEEK_END);
  while (recv(client, &request, sizeof request, MSG_WAITALL) == sizeof request) {
    size_t bytes = (size_t)(end - position) < chunk_bytes ? (size_t)(end - position) : chunk_bytes;
    ssize_t size = copies ? copy_chunk(client, file, position, bytes, frame) : send_chunk(client, file, position, bytes);
    position = size == 0 ? 0 : position + size;
  }
  return 0;
}
