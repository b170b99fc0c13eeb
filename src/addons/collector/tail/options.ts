/** The public types of the file collector: its options, the hook that turns lines into records, and its status. */
import type { Data, Header } from '../../../client/producer/record.ts';

/** Files selected by a glob, such as `/var/log/app/*.log`. `**` matches any number of directories. */
export interface GlobGroup {
  readonly glob: string;
  /** Headers for every line of these files. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

/** The files of one directory whose names pass a test. Subdirectories are not entered. */
export interface DirectoryGroup {
  readonly directory: string;
  readonly matches: (fileName: string) => boolean;
  /** Headers for every line of these files. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

/** A set of files to follow. A string is a path or a glob. A file that is in several groups belongs to the first. */
export type FileGroup = string | GlobGroup | DirectoryGroup;

/** Where a line comes from. The object is reused, so it is valid only during the call of `route`. */
export interface LineContext {
  /** The absolute path under which the file was written, even if it has been rotated since. */
  readonly file: string;
  /** The byte offset of the start of the line. */
  readonly offset: number;
  /** The index of the file's group in `files`. */
  readonly group: number;
  /** Returns a new object with the group's headers, and the file, offset and container headers if they are enabled. */
  headers(): Record<string, string>;
}

/** A record that `route` makes from a line. */
export interface RoutedRecord {
  /** Defaults to the `topic` option. */
  readonly topic?: string | undefined;
  /** Taken modulo the partition count. By default the key decides, and without a key, the file. */
  readonly partition?: number | undefined;
  readonly key?: Data | undefined;
  readonly value: Data;
  /** The record's only headers: those of `LineContext.headers` are not added. */
  readonly headers?: readonly Header[] | undefined;
  /** In epoch milliseconds. Defaults to the time at which the line was read. */
  readonly timestamp?: number | undefined;
}

/**
 * Turns a line, without its line ending, into any number of records, which are committed together with the line's
 * position. `line` is a view of the read buffer: a record may refer to it, but it must not be kept. The function is
 * called again for the same line if a transaction is retried. An exception aborts the transaction and stops the collector.
 */
export type Route = (line: Buffer, context: LineContext) => RoutedRecord | readonly RoutedRecord[] | null | undefined;

/** What to do with a line that exceeds the size limit: send it as several records, send its start, or omit it. */
export type LongLinePolicy = 'split' | 'truncate' | 'skip';

/** `exactly-once` uses transactions. `at-least-once` may repeat lines after a crash or an outage. */
export type Delivery = 'exactly-once' | 'at-least-once';

/** Selects files, and says how their lines become records. */
export interface CollectorOptions {
  readonly files: readonly FileGroup[];
  /**
   * Globs for files to leave out, together with their rotated files. A glob without a slash, such as `debug-*.log`,
   * matches file names. Any other glob matches paths, and may name a directory.
   */
  readonly exclude?: readonly string[] | undefined;
  /** The topic for all lines. With `route`, the topic for records that name none. */
  readonly topic?: string | undefined;
  /**
   * The path of the position file, in the format of Flume's TAILDIR source. Further state is kept beside it, in a file
   * with the suffix `.kts`. Without them, a file continues where an earlier collector for the same topic has stopped.
   */
  readonly positionFile: string;
  /**
   * Ignores how far other collectors have sent the files, so that a new position file reads everything again. A restart
   * repeats nothing. With `route`, the default is true, because the topic then does not say where the lines have gone.
   */
  readonly fromBeginning?: boolean | undefined;
  /** Skips the present content of files without a position, when their group is first followed. A restart skips nothing. */
  readonly skipToEnd?: boolean | undefined;
  /** Stops after the present content of the files has been sent. */
  readonly once?: boolean | undefined;
  /** The name of a header for the file's path. */
  readonly fileHeader?: string | undefined;
  /** The name of a header for the line's byte offset. */
  readonly offsetHeader?: string | undefined;
  /** A file that has not grown for this long is closed until it changes. The default is 120,000. */
  readonly idleTimeoutMs?: number | undefined;
  /** The maximum number of lines per transaction. By default only its size is limited; small values are slow. */
  readonly batchSize?: number | undefined;
  /**
   * The encoding of the files, such as `gbk` or `utf-16le`, to convert to UTF-8. `auto` converts only files with a
   * UTF-16 byte order mark, and `bytes` converts nothing. The default is `auto`, unless the position file was created
   * by Flume or by a release that ignored the mark.
   */
  readonly encoding?: string | undefined;
  /**
   * Reads the log formats of container runtimes: CRI (Kubernetes) and Docker's `json-file`. A record is one line of the
   * container's output, joined from its partial lines, with the headers `stream` and `time`.
   */
  readonly containerLogs?: boolean | undefined;
  /** Joins lines into one record: a record begins at each line that matches. */
  readonly multilineStart?: { test(line: string): boolean } | undefined;
  /** How long the last multi-line record of a file waits for more lines. The default is 1,000. */
  readonly multilineTimeoutMs?: number | undefined;
  /** The size limit of a line. It is never above what the topic and `max.request.size` allow, which is the default. */
  readonly maxLineBytes?: number | undefined;
  /** The default is `split`. Each long line is also reported to `warn`. */
  readonly longLines?: LongLinePolicy | undefined;
  /** Spreads records without a key over all partitions. By default each file has one partition, to keep its order. */
  readonly spread?: boolean | undefined;
  /** More directories in which to look for rotated files, like logrotate's `olddir`. Relative to each file's directory. */
  readonly rotatedDirectories?: readonly string[] | undefined;
  /** By default delivery is exactly once, and at least once, with a warning, if the cluster denies transactions. */
  readonly delivery?: Delivery | undefined;
  /** The compacted topic to which positions are committed. The default is `_kts-tail-positions`. */
  readonly positionTopic?: string | undefined;
  readonly route?: Route | undefined;
  /** Receives problems that do not stop the collector, such as an outage or a long line. */
  readonly warn?: ((message: string) => void) | undefined;
  /** Receives routine events, such as a new or rotated file. */
  readonly info?: ((message: string) => void) | undefined;
}

/** The progress of one file. */
export interface FileStatus {
  readonly path: string;
  /** The byte offset up to which lines are committed. */
  readonly position: number;
  /** The size in bytes, after decompression. */
  readonly size: number;
}

/** A collector's counters since its start. Lines, records and bytes count once they are committed. */
export interface CollectorStatus {
  /** Undefined until the cluster has been reached. */
  readonly delivery: Delivery | undefined;
  /** False while the collector waits for the cluster. */
  readonly isConnected: boolean;
  readonly lines: number;
  readonly records: number;
  readonly bytes: number;
  readonly longLines: number;
  readonly rotations: number;
  /** Transactions and connection attempts that failed and were retried. */
  readonly retries: number;
  /** Bytes that were seen in a file, but were gone before they could be sent. */
  readonly lostBytes: number;
  readonly files: readonly FileStatus[];
  /** The paths that could not be read. */
  readonly unreadable: readonly string[];
}

/** A running collector. */
export interface Collector extends AsyncDisposable {
  /** Resolves when the files have been found and the cluster has been reached, or the collector has ended. */
  readonly ready: Promise<void>;
  /** Resolves after `stop`, or at the end of the files with `once`. Rejects if the collector cannot continue. */
  readonly done: Promise<void>;
  status(): CollectorStatus;
  /** Commits the lines in flight, writes the position file and closes everything. Returns `done`. */
  stop(): Promise<void>;
}
