/** Suggested next commands, printed after a node was started without a file. `bootstrap` is its address for clients. */
export function firstSteps(kts: string, bootstrap: string): string {
  const more = bootstrap === 'localhost:9092' ? '' : ` --bootstrap-server ${bootstrap}`;
  return `listening on ${bootstrap}

in another terminal:
  ${kts} topics --create orders --partitions 3${more}
  ${kts} console-producer --topic orders${more} < FILE
  ${kts} console-consumer --topic orders --from-beginning${more}

Ctrl-C stops it; what it holds is kept.
`;
}
