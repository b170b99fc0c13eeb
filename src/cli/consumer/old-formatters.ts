/** Explains the formatter classes of Kafka before 4.0. */
import { usageError } from '../command-error.ts';

const PACKAGE = 'org.apache.kafka.tools.consumer.';
/** Tutorials escape the `$` of a nested class. Inside single quotes, the backslash stays in the argument. */
const OLD_NAME =
  /^kafka\.[\w.]+(?:\.|\\?\$)((?:Default|Logging|NoOp|Offsets|GroupMetadata|TransactionLog)MessageFormatter)$/;
/** What a shell leaves of a nested class if the `$` is not escaped, and the formatter that it usually had. */
const OUTER_CLASSES: readonly (readonly [name: RegExp, formatter: string])[] = [
  [/^kafka\.[\w.]+\.(?:GroupMetadata|Offset)Manager$/, 'OffsetsMessageFormatter'],
  [/^kafka\.[\w.]+\.TransactionLog$/, 'TransactionLogMessageFormatter'],
];

/** Returns the current name of a class that is not a current formatter, or throws if there is none. */
export function successorOf(name: string): string {
  const simpleName = OLD_NAME.exec(name)?.[1];
  if (simpleName !== undefined) return PACKAGE + simpleName;
  const advice = adviceFor(name);
  const hint = advice ?? `the default is ${PACKAGE}DefaultMessageFormatter`;
  throw usageError(`unknown formatter ${name}`, hint, advice === undefined ? name : `${name}\nkts: ${advice}`);
}

function adviceFor(name: string): string | undefined {
  if (name === 'kafka.tools.ChecksumMessageFormatter') {
    return 'Kafka has removed this formatter; kts dump-log prints the checksum of each batch';
  }
  const formatter = OUTER_CLASSES.find(([outer]) => outer.test(name))?.[1];
  return (
    formatter && `the shell may have removed the part from '$' on; use a current class, such as ${PACKAGE}${formatter}`
  );
}
