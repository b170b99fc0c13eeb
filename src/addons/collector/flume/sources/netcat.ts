/** The netcat source: each line on a TCP connection is an event, and gets `OK` once Kafka has acknowledged it. */
import { chunksOf } from '../../../../base/lists.ts';
import { causeText } from '../../../../base/logger.ts';
import type { AgentHost, Source } from '../components.ts';
import { newEvent } from '../event.ts';
import type { Section } from '../section.ts';
import { LineSplitter } from './line-splitter.ts';
import { listenAddress, MAX_NETWORK_LINE_LENGTH, streamSource } from './network.ts';

/** One UTF-16 code unit takes at most this many bytes in UTF-8. */
const MAX_CHAR_BYTES = 3;
/** How many lines of one connection may be in flight. */
const WINDOW_LINES = 2_000;

export function planNetcat(section: Section, host: AgentHost): Source {
  const address = listenAddress(section, 'bind');
  const maxLength = section.integer('max-line-length', 1, MAX_NETWORK_LINE_LENGTH) ?? 512;
  const acknowledges = section.boolean('ack-every-event', true);
  section.choice('encoding', ['utf-8', 'utf8']);
  const tooLong = `Event exceeds the maximum length (${maxLength} chars, including newline)`;

  return streamSource(section, host, { protocol: 'netcat', address }, async (stream, intake) => {
    const splitter = new LineSplitter(maxLength * MAX_CHAR_BYTES);
    for await (const chunk of stream.chunks) {
      const lines = splitter.push(chunk);
      const firstLong = lines.findIndex(
        ({ bytes, isCut }) => isCut || (bytes.length >= maxLength && bytes.toString().length >= maxLength),
      );
      const accepted = firstLong < 0 ? lines : lines.slice(0, firstLong);
      for (const window of chunksOf(accepted, WINDOW_LINES)) {
        const sends = window.map(({ bytes }) => intake.send([newEvent(bytes)]));
        const outcomes = await Promise.allSettled(sends);
        const failure = outcomes.find((outcome) => outcome.status === 'rejected');
        if (failure !== undefined) intake.warn(stream.remoteAddress, failure.reason);
        const ok = acknowledges ? 'OK\n' : '';
        await stream.write(
          outcomes
            .map((outcome) => (outcome.status === 'fulfilled' ? ok : `FAILED: ${causeText(outcome.reason)}\n`))
            .join(''),
        );
      }
      if (firstLong < 0) continue;
      await stream.write(`FAILED: ${tooLong}\n`);
      throw new Error(`${tooLong}; raise max-line-length`);
    }
    if (splitter.end().length > 0) throw new Error('the last line has no line break and was not sent');
  });
}
