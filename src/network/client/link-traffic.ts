/** Traffic counters for all of a client's connections, including closed ones. */
export class LinkTraffic {
  requests = 0;
  responses = 0;
  bytesIn = 0;
  bytesOut = 0;

  sent(bytes: number): void {
    this.requests++;
    this.bytesOut += bytes;
  }
}
