/** `kts lab`: runs a temporary cluster and the page that shows its inside, until the user stops it. */
import { type LabServer, serveLab } from '../../addons/lab/server/server.ts';
import { KtsError } from '../../base/kts-error.ts';
import { Command } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { isFree } from '../../runtime/net/free-address.ts';
import { openBrowser } from '../../runtime/process/open-browser.ts';
import { labTable } from './options.ts';

const KAFKA_PORT = 9092;

export default class LabCommand extends Command<void> {
  static readonly table: typeof labTable = labTable;

  async run(): Promise<void> {
    const { runtime, env, output, onStop } = this.context;
    const port = (await this.#givenPort('ui-port')) ?? 0;
    const brokerPort =
      (await this.#givenPort('port')) ?? (port !== KAFKA_PORT && (await this.#isUnused(KAFKA_PORT)) ? KAFKA_PORT : 0);
    if (port !== 0 && port === brokerPort) throw usageError(`--port and --ui-port are both ${port}`, 'use two ports');
    const ended = Promise.withResolvers<void>();
    ended.promise.catch(() => {});
    const release = onStop(() => ended.resolve());
    let server: LabServer | undefined;
    try {
      server = await serveLab({ runtime, onFatal: ended.reject, port, brokerPorts: [brokerPort] });
      this.print(`The lab is at ${server.url}`);
      this.print(`Connect any Kafka client to ${server.lab.cluster.bootstrapServers}`);
      this.print('Press Ctrl-C to stop the lab and delete its data.');
      output.flush();
      if (!this.options.has('no-open')) openBrowser(server.url, env);
      await ended.promise;
    } finally {
      await server?.close();
      release();
    }
  }

  render(): void {}

  async #givenPort(option: string): Promise<number | undefined> {
    const port = this.options.integer(option);
    if (port === undefined || port === 0) return port;
    if (port < 0 || port > 65_535) throw usageError(`--${option} must be between 0 and 65535, not ${port}`);
    if (await this.#isUnused(port)) return port;
    throw new KtsError(`port ${port} is in use or reserved`, { hint: `choose another --${option}, or omit it` });
  }

  /** A server on ::1 counts too, because its clients and the lab's would both use the name localhost. */
  async #isUnused(port: number): Promise<boolean> {
    const canBind = (host: string, at: number) => isFree({ host, port: at }, this.context.runtime);
    return (await canBind('127.0.0.1', port)) && ((await canBind('::1', port)) || !(await canBind('::1', 0)));
  }
}
