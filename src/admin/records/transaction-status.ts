/** Replaces the numeric transaction state with its name, as Kafka's tools do. */

const STATES = [
  ...['Empty', 'Ongoing', 'PrepareCommit', 'PrepareAbort'],
  ...['CompleteCommit', 'CompleteAbort', 'Dead', 'PrepareEpochFence'],
];

export function withStatusNames(json: string): string {
  return json.replace(/(?<="transactionStatus":)-?\d+/, (state) => `"${STATES[Number(state)] ?? state}"`);
}
