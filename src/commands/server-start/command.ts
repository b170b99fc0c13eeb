/** `kts server-start`: kafka-server-start.sh when a file is given; without one, a broker for trying things out. */

import { join } from 'node:path';
import { addressText } from '../../base/address-text.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { causeText, createLogger, type Logger, logTimestamp } from '../../base/logger.ts';
import { BrokerConfig } from '../../config/broker-config.ts';
import { configReport } from '../../config/config-report.ts';
import { HIDDEN, isSecretKey } from '../../config/keys/secret-keys.ts';
import { resolveProviders } from '../../config/sources/config-providers.ts';
import type { ContainerConfig } from '../../config/sources/container-environment.ts';
import { systemProperties } from '../../config/sources/java-options.ts';
import { formatProperties } from '../../config/sources/properties.ts';
import { Command, type StopReason, type StrictFailure } from '../../console/command.ts';
import { type CommandError, usageError } from '../../console/command-error.ts';
import { defaultDataDirectory, logDirectory } from '../../console/data-directory.ts';
import { parsePairs, readProperties, readPropertiesFile } from '../../console/files/properties-file.ts';
import { NODE_CLASS } from '../../console/java-classes.ts';
import { serverStartTable } from '../../console/options/server.ts';
import type { ToolTable } from '../../console/options/table.ts';
import type { Listener } from '../../network/server/request-server.ts';
import { LogFile } from '../../runtime/log-file.ts';
import { nodeProcesses } from '../../runtime/processes.ts';
import { clientListener } from '../../server/client-listener.ts';
import { embeddedProperties } from '../../server/embedded-default.ts';
import { type EmbeddedNode, startEmbeddedNode } from '../../server/embedded-node.ts';
import { type RunningNode, startNode } from '../../server/node.ts';
import { oldBrokerFile } from '../../zookeeper/detect.ts';
import { firstSteps } from './first-steps.ts';
import { imageDataDirectory } from './image/data-places.ts';
import { LogOutput, orDrop } from './log-output.ts';

const EMBEDDED_PORT = 9092;
const EMBEDDED_CONTROLLER_PORT = 9093;
const CONTROLLER_SUFFIX = `:${EMBEDDED_CONTROLLER_PORT}`;
/** The message of Kafka's script when no file is given. */
const USAGE = 'USAGE: kafka-server-start.sh [-daemon] server.properties [--override property=value]*';

/** The address of a listener for clients on this machine. */
function addressOfBound({ host, port }: Listener): string {
  return addressText({ host: /^(?:|0\.0\.0\.0|::)$/.test(host) ? 'localhost' : host, port });
}

export default class ServerStart extends Command<void> {
  static readonly table: ToolTable = serverStartTable;
  /** The Java class by which a node in the background is found, and the file for its output. */
  protected readonly nodeClass: string = NODE_CLASS;
  protected readonly outputName: string = 'kafkaServer.out';
  protected readonly logName: string = 'server.log';
  #log: LogOutput | undefined;

  /** Kafka's log goes to stdout, and so do its errors. */
  static strictFailure(error: CommandError): StrictFailure {
    if (error.stage === 'usage' && error.cause === undefined) return { err: `${error.strictText}\n`, exitCode: 1 };
    const text = `${error.exception ?? 'java.lang.RuntimeException'}: ${error.strictText}`;
    return { out: `ERROR Exiting Kafka due to fatal exception\n${text}\n`, exitCode: 1 };
  }

  async run(): Promise<void> {
    const { options } = this;
    const [file, extra] = options.words;
    if (extra !== undefined) {
      throw usageError(
        `unexpected argument '${extra}'`,
        'only one file is read',
        `Found non argument parameters: ${extra}`,
      );
    }
    if (file === undefined && this.strict) {
      throw usageError('which file?', 'name a server.properties', USAGE);
    }
    if (file !== undefined && options.has('port')) {
      throw usageError('--port is for a node without a file', 'with one: --override listeners=…');
    }
    if (options.has('daemon')) {
      await this.#background(file);
      return;
    }
    const overrides = parsePairs(options.values('override'));
    if (options.has('show-config')) {
      const properties =
        file === undefined ? await this.#withoutFile(overrides) : await readPropertiesFile(this.context, file);
      const shown = [...properties, ...overrides].map(
        ([key, value]) => [key, isSecretKey(key) ? HIDDEN : value] as const,
      );
      this.context.output.out(formatProperties(new Map(shown)));
      return;
    }
    try {
      if (file === undefined) await this.#embedded(overrides);
      else await this.#fromFile(file, overrides);
    } catch (error) {
      const { explainRefusal } = await import('./refused-folder.ts');
      throw explainRefusal(error);
    }
  }

  async #fromFile(file: string, overrides: ReadonlyMap<string, string>): Promise<void> {
    const log = this.#logFile();
    try {
      const logger = this.#nodeLog(log);
      const config = await this.nodeConfig(file, overrides, logger);
      const { runtime } = this.context;
      const { hostname } = nodeProcesses;
      const ofJava = systemProperties(this.context.env['KAFKA_OPTS']);
      await this.#serve((onFatal, whenAskedToStop) =>
        startNode({ config, runtime, logger, hostname, onFatal, whenAskedToStop, systemProperties: ofJava }),
      );
    } catch (error) {
      // The mode determines where the error is printed. The log always contains it.
      this.#logger('INFO', (line) => log?.write(line)).error('Exiting Kafka due to fatal exception', error);
      throw error;
    } finally {
      log?.close();
    }
  }

  /** The node's configuration from the file. Warnings go to the logger. */
  protected async nodeConfig(
    file: string,
    overrides: ReadonlyMap<string, string>,
    logger: Logger,
  ): Promise<BrokerConfig> {
    const given = await readProperties(this.context, file);
    for (const [key, value] of overrides) given.set(key, value);
    const properties = this.#resolved(given);
    const config = await this.#brokerConfig(properties, logger);
    for (const warning of configReport(config, properties).warnings) logger.warn(warning);
    return config;
  }

  /** Replaces values that are kept in the environment and in other files. */
  #resolved(properties: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
    const { env, runtime } = this.context;
    return resolveProviders(properties, { env, files: runtime.files });
  }

  async #brokerConfig(properties: ReadonlyMap<string, string>, logger: Logger): Promise<BrokerConfig> {
    const old = await oldBrokerFile(properties);
    return old === undefined
      ? BrokerConfig.from(properties)
      : old.prepareBroker(properties, this.context.runtime, logger);
  }

  /** Kafka's scripts set a directory for the log, whose server.log people search. */
  #logFile(): LogFile | undefined {
    const directory = this.context.env['LOG_DIR'];
    if (!directory) return undefined;
    const path = join(directory, this.logName);
    try {
      return new LogFile(path, () => this.context.runtime.clock.nowMs());
    } catch (error) {
      this.#logger('WARN', (line) => this.context.output.out(line)).warn(`${path} is not written: ${causeText(error)}`);
      return undefined;
    }
  }

  async #embedded(overrides: ReadonlyMap<string, string>): Promise<void> {
    const { context } = this;
    const container = await this.#container();
    const dataDirectory = this.#dataDirectory(overrides, container);
    this.print(`data directory: ${dataDirectory}`);
    let clusterId: string | undefined;
    if (container !== undefined) {
      const { sayEnvironment } = await import('./image/environment-node.ts');
      sayEnvironment(context, container);
      clusterId = (await import('../../config/sources/container-environment.ts')).clusterIdOf(container);
    }
    context.output.flush();
    const toError = (line: string): void => orDrop(() => context.output.err(line));
    const logger = container === undefined ? this.#logger('WARN', toError) : this.#nodeLog();
    await this.#serve(async (onFatal, whenAskedToStop) => {
      const start = async (): Promise<EmbeddedNode> => {
        const configured = container === undefined ? undefined : await this.#contained(container, overrides);
        return startEmbeddedNode({
          dataDirectory,
          port: this.#port(),
          controllerPort: await this.#controllerPort(container),
          ...(configured === undefined ? { overrides } : { configured }),
          ...(clusterId === undefined ? {} : { clusterId }),
          runtime: context.runtime,
          logger,
          hostname: nodeProcesses.hostname,
          onFatal,
          whenAskedToStop,
        });
      };
      const node = await start().catch(async (error: unknown) => {
        // Another server that starts beside the node may take this port after the node has found it free.
        const port = container?.extraListener?.port;
        if (port === undefined || (await this.#isFree('', port))) throw error;
        return start();
      });
      if (container !== undefined) await this.#contain(container, node, logger);
      this.#sayReady(node);
      return node;
    });
    // Ctrl-C is the usual end of such a broker, and no failure.
    this.exitCode = EXIT.ok;
  }

  /** The node that a container's environment describes. The code for that is loaded only where there may be one. */
  async #container(): Promise<ContainerConfig | undefined> {
    const { context } = this;
    const isMeant = (name: string): boolean => name.startsWith('KAFKA_') || name === 'KTS_CONTAINER';
    if (!Object.keys(context.env).some(isMeant)) return undefined;
    const { configuredByEnvironment } = await import('./image/environment-node.ts');
    return configuredByEnvironment(context);
  }

  /** The properties of the node that starts without a file. */
  async #withoutFile(overrides: ReadonlyMap<string, string>): Promise<Map<string, string>> {
    const container = await this.#container();
    const address = { port: this.#port(), controllerPort: await this.#controllerPort(container), ipv6: false };
    const defaults = embeddedProperties(this.#dataDirectory(overrides, container), address, overrides);
    return container === undefined ? defaults : (await this.#contained(container, overrides))(defaults);
  }

  #port(): number {
    const port = this.options.integer('port') ?? EMBEDDED_PORT;
    if (port >= 0 && port < 65_536) return port;
    throw usageError(`${port} is no port`, 'one from 1 to 65535, or 0 for any that is free');
  }

  #dataDirectory(overrides: ReadonlyMap<string, string>, container: ContainerConfig | undefined): string {
    const named = overrides.get('log.dirs') ?? container?.properties.get('log.dirs') ?? this.options.value('data-dir');
    if (named !== undefined) return named;
    const { env, runtime } = this.context;
    const ofImage = env['KTS_CONTAINER'] ? imageDataDirectory(runtime.files) : undefined;
    return ofImage ?? defaultDataDirectory(env, nodeProcesses.homeDirectory);
  }

  /** The log of a running node, like Kafka's. */
  #nodeLog(file?: LogFile): Logger {
    const log = new LogOutput(this.context.output, file);
    this.#log = log;
    return this.#logger(
      'INFO',
      (line) => log.write(line),
      () => log.flush(),
    );
  }

  /** The controller's usual port, unless another program or a listener of the environment uses it. */
  async #controllerPort(container: ContainerConfig | undefined): Promise<number> {
    const isNamed = container?.properties
      .get('listeners')
      ?.match(/:\d+(?=\s*(?:,|$))/g)
      ?.includes(CONTROLLER_SUFFIX);
    return !isNamed && (await this.#isFree('127.0.0.1', EMBEDDED_CONTROLLER_PORT)) ? EMBEDDED_CONTROLLER_PORT : 0;
  }

  /** Fulfils the requests of a container's environment once the node runs. */
  async #contain(container: ContainerConfig, node: EmbeddedNode, logger: Logger): Promise<void> {
    // Scripts and test libraries that know this listener wait for this line.
    const isOld = container.extraListener !== undefined;
    if (isOld) logger.named('kafka.server.KafkaServer').info(`[KafkaServer id=${node.nodeId}] started`);
    // The advertised address may be invalid within the container, for example behind a published port.
    const own = node.listeners.find(({ name }) => name === node.config.interBrokerListenerName);
    if (own === undefined) return;
    const { createEnvironmentTopics } = await import('./image/environment-node.ts');
    await createEnvironmentTopics(this.context, container, addressOfBound(own));
  }

  /** Combines the defaults with the container's environment, and prints warnings. */
  async #contained(container: ContainerConfig, overrides: ReadonlyMap<string, string>) {
    const { overDefaults } = await import('../../config/sources/container-environment.ts');
    const { extraListener: wanted } = container;
    const extraListener = wanted !== undefined && (await this.#isFree('', wanted.port)) ? wanted : undefined;
    return (defaults: ReadonlyMap<string, string>) => {
      const properties = new Map(
        this.#resolved(new Map([...overDefaults({ ...container, extraListener }, defaults), ...overrides])),
      );
      const { warnings } = configReport(BrokerConfig.from(properties), container.properties);
      for (const warning of warnings) this.context.output.err(`kts: ${warning}\n`);
      return properties;
    };
  }

  /** Whether the port is free. Tools expect a controller at its usual port, but another program may use it. */
  async #isFree(host: string, port: number): Promise<boolean> {
    try {
      const probe = await this.context.runtime.sockets.listen({ host, port }, (connection) => connection.destroy());
      await probe.close();
      return true;
    } catch {
      return false;
    }
  }

  #sayReady({ config, listeners }: EmbeddedNode): void {
    const listener = clientListener(config, listeners);
    if (listener === undefined) {
      this.print('this controller is ready; clients ask the brokers');
      this.context.output.flush();
      return;
    }
    const advertised = config.advertisedListeners.find((one) => one.listener === listener.name);
    // From outside of a container the node is reached at the published port.
    const isPublished = advertised?.host === 'localhost' && advertised.port !== 0;
    const bootstrap = `localhost:${isPublished ? advertised.port : listener.port}`;
    // `npm start` runs in a clone, where `kts` is not on the path.
    this.context.output.out(firstSteps(this.context.env['KTS_COMMAND'] ?? 'kts', bootstrap));
    this.context.output.flush();
  }

  #logger(level: 'INFO' | 'WARN', write: (line: string) => void, flush = (): void => {}): Logger {
    const { clock } = this.context.runtime;
    return createLogger({ name: 'kafka.server.KafkaRaftServer', level, nowMs: () => clock.nowMs(), write, flush });
  }

  /** Runs until a signal, or until a failure that the node cannot survive. */
  async #serve(
    startIt: (onFatal: (cause: unknown) => void, whenAskedToStop: Promise<unknown>) => Promise<RunningNode>,
  ): Promise<void> {
    const ended = Promise.withResolvers<StopReason | Error>();
    let isAsked = false;
    const release = this.context.onStop((why) => {
      isAsked = true;
      ended.resolve(why);
    });
    try {
      const onFatal = (cause: unknown): void => {
        ended.resolve(cause instanceof Error ? cause : new Error(causeText(cause)));
      };
      const node = await startIt(onFatal, ended.promise).catch((error: unknown) => {
        // A stop that was requested during the start needs no error message.
        if (isAsked) return null;
        throw error;
      });
      const why = await ended.promise;
      await node?.stop();
      if (why instanceof Error) {
        throw new KtsError(`the node had to stop: ${why.message}`, {
          hint: `its log says more (${logTimestamp(this.context.runtime.clock.nowMs())})`,
          cause: why,
        });
      }
      this.exitCode = why === 'SIGINT' ? 130 : why === 'SIGTERM' ? 143 : EXIT.failed;
    } finally {
      release();
      // What is left of the log may fail to be written, which must not become the answer of the command.
      this.#log?.flush();
    }
  }

  /** Runs the same command again as a detached process, which programs that look for a broker can find. */
  async #background(file: string | undefined): Promise<void> {
    const { context, options } = this;
    const { startDetached } = await import('../../runtime/node/node-children.ts');
    // A script reads warnings in the log, whereas a person gets them at once.
    if (!this.strict && file !== undefined) await readProperties(context, file);
    const directory = logDirectory(context.env, nodeProcesses.homeDirectory);
    const dataDirectory = options.value('data-dir') ?? defaultDataDirectory(context.env, nodeProcesses.homeDirectory);
    const words = [
      this.nodeClass,
      ...(file === undefined ? ['--data-dir', dataDirectory, '--port', String(this.#port())] : [file]),
      ...options.values('override').flatMap((pair) => ['--override', pair]),
    ];
    const outputFile = join(directory, this.outputName);
    const pid = startDetached(words, { argv0: 'java', outputFile, env: { ...context.env, LOG_DIR: directory } });
    const note = file === undefined ? undefined : await this.noteOf(file).catch(() => undefined);
    if (note !== undefined) context.output.err(`kts: ${note}\n`);
    if (this.strict) return;
    const log = file === undefined ? outputFile : join(directory, this.logName);
    context.output.err(`kts: node ${pid} starts in the background; its log is ${log}\n`);
  }

  /** A note where the node in the background interprets the file in an unexpected way. */
  protected async noteOf(file: string): Promise<string | undefined> {
    return (await oldBrokerFile(await readProperties(this.context, file)))?.brokerNote(file);
  }

  render(): void {}
}
