/** The output of a command that another program runs through oclif. */
import { isOutputCaptured } from '../../runtime/modules/plugin-host.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import type { Output } from '../output.ts';

const { stdout, stderr } = nodeProcesses;

const STREAM_OUTPUT: Output = {
  out: (text) => stdout.write(text),
  err: (text) => stderr.write(text),
  // The bytes are copied, because commands reuse their buffers.
  bytes: (data, start, end) => stdout.write(Buffer.from(data.subarray(start, end))),
  flush: () => undefined,
  outIsTerminal: false,
  errIsTerminal: false,
  colour: false,
  isAbandoned: () => false,
};

/** Uses Node's streams if the program captures them. Otherwise returns `direct`, which blocks while a pipe is full. */
export async function hostOutput(direct: Output): Promise<Output> {
  if (isOutputCaptured()) return STREAM_OUTPUT;
  // Direct writes must not overtake the program's earlier output.
  await Promise.all([stdout.drained(), stderr.drained()]);
  return direct;
}
