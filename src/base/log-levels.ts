/**
 * The levels of a node's loggers, which can be changed at run time through BROKER_LOGGER configs. A logger without its
 * own level inherits the level of the closest enclosing package, or else the root level.
 */
export type LogLevel = 'TRACE' | 'DEBUG' | 'INFO' | 'WARN' | 'ERROR' | 'FATAL';

export const ROOT_LOGGER = 'root';
/** The levels in the order in which Kafka lists them. */
export const LOG_LEVELS: readonly LogLevel[] = ['DEBUG', 'ERROR', 'FATAL', 'INFO', 'TRACE', 'WARN'];

export class LogLevels {
  readonly #own = new Map<string, LogLevel>();
  readonly #names = new Set<string>();
  #root: LogLevel;

  constructor(root: LogLevel) {
    this.#root = root;
  }

  /** Also registers the enclosing packages, whose levels the logger inherits. */
  register(name: string): void {
    if (this.#names.has(name)) return;
    for (let end = name.length; end > 0; end = name.lastIndexOf('.', end - 1)) this.#names.add(name.slice(0, end));
  }

  has(name: string): boolean {
    return name === ROOT_LOGGER || this.#names.has(name);
  }

  levelOf(name: string): LogLevel {
    if (this.#own.size === 0) return this.#root;
    for (let end = name.length; end > 0; end = name.lastIndexOf('.', end - 1)) {
      const level = this.#own.get(name.slice(0, end));
      if (level !== undefined) return level;
    }
    return this.#root;
  }

  set(name: string, level: LogLevel): void {
    if (name === ROOT_LOGGER) this.#root = level;
    else this.#own.set(name, level);
  }

  /** Makes the logger inherit its level again. */
  unset(name: string): void {
    this.#own.delete(name);
  }

  /** Returns every registered logger and package with its effective level, sorted by name. */
  all(): (readonly [name: string, level: LogLevel])[] {
    const names = [...this.#names].sort();
    return [[ROOT_LOGGER, this.#root], ...names.map((name) => [name, this.levelOf(name)] as const)];
  }
}
