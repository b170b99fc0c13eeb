/** What went over the connections of a client, those that have ended among them. */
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
