/** `kts certificates` creates and inspects TLS certificates without keytool or openssl. */
import { resolve } from 'node:path';
import { EXIT } from '../../base/kts-error.ts';
import { Command } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import type { IssuedCertificate } from './folder.ts';
import type { CertificateInfo } from './inspect.ts';
import { certificatesTable } from './options.ts';

const DEFAULT_USER = 'client';

interface Result {
  readonly text: string;
  readonly shown: Shown;
}

const dayText = (ms: number) => new Date(ms).toISOString().slice(0, 10);

export default class Certificates extends Command<Result> {
  static readonly table = certificatesTable;

  async run(): Promise<Result> {
    const isCreating = this.options.subcommand === 'create';
    const [word] = this.options.words;
    if (word === undefined) {
      const example = isCreating ? 'create tls' : 'show tls/localhost/server.properties';
      throw usageError(`missing ${isCreating ? 'directory' : 'file'}`, `for example: kts certificates ${example}`);
    }
    const path = resolve(nodeProcesses.workingDirectory, word);
    return isCreating ? issuedResult(await this.#create(path)) : this.#inspect(path);
  }

  async #create(directory: string): Promise<readonly IssuedCertificate[]> {
    const { options, context } = this;
    const { checkDays, checkHosts, checkUsers } = await import('./check-options.ts');
    const hosts = checkHosts(options.values('host'));
    const users = checkUsers(options.values('user'));
    const days = checkDays(options.integerOrDefault('days'));
    const { CertificateFolder } = await import('./folder.ts');
    const folder = new CertificateFolder(context.runtime, directory, days);
    if (folder.hasAuthority && hosts.length === 0 && users.length === 0) {
      throw usageError(`${directory} already has a CA`, 'add a node or user with --host NAME… or --user NAME');
    }
    const authority = folder.authority();
    const wanted = users.length === 0 && authority.made.isNew ? [DEFAULT_USER] : users;
    const nodes = hosts.length === 0 ? [] : [folder.node(hosts, authority)];
    return [authority.made, ...nodes, ...wanted.map((user) => folder.user(user, authority))];
  }

  async #inspect(path: string): Promise<Result> {
    const { files, clock } = this.context.runtime;
    if (files.statSync(path) === null) {
      throw new CommandError(`file not found: ${path}`, { stage: 'run', exitCode: EXIT.notFound });
    }
    const { CertificateReader } = await import('./certificate-reader.ts');
    const { inspect, inspectionText } = await import('./inspect.ts');
    const found = new CertificateReader(files, this.options.value('config')).find(path);
    const described = inspect(found, { nowMs: clock.nowMs(), host: this.options.value('host') });
    if (described.some(({ problems }) => problems.length > 0)) this.exitCode = EXIT.failed;
    return { text: inspectionText(described), shown: showInspection(described) };
  }

  render({ text }: Result): void {
    this.print(text);
  }

  override async show({ shown }: Result): Promise<Shown | undefined> {
    return shown;
  }
}

/** The text output has only the paths, for scripts. */
function issuedResult(made: readonly IssuedCertificate[]): Result {
  const shown: Shown = {
    data: made.map(({ expiresMs, isNew, ...rest }) => ({ ...rest, expires: dayText(expiresMs), isNew })),
    sheets: [
      {
        columns: [
          { head: 'FOR', key: 'kind' },
          { head: 'NAME', key: 'name', mark: () => 'name' },
          { head: 'VALID UNTIL', key: 'expires' },
          { head: 'FILE', key: 'file' },
        ],
        rows: made.map(({ kind, name, expiresMs, file }) => [kind, name, dayText(expiresMs), file]),
      },
    ],
  };
  return { text: made.map(({ file }) => file).join('\n'), shown };
}

/** There is no table, because the text output is also the clearest on a terminal. */
function showInspection(described: readonly CertificateInfo[]): Shown {
  const data = described.map(({ validFromMs, validUntilMs, ...rest }) => ({
    ...rest,
    validFrom: dayText(validFromMs),
    validUntil: dayText(validUntilMs),
  }));
  return { data, sheets: [] };
}
