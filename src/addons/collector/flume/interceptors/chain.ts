/** Builds a source's chain of interceptors from Flume's stock types and from JavaScript modules. */
import { resolve } from 'node:path';
import { KtsError } from '../../../../base/kts-error.ts';
import { causeText } from '../../../../base/logger.ts';
import { ConfigError } from '../../../../config/config-error.ts';
import { importUserModule } from '../../../../runtime/modules/user-module.ts';
import { type AgentHost, findType, type Interceptor, requireType } from '../components.ts';
import { type FlumeEvent, newEvent } from '../event.ts';
import type { Section } from '../section.ts';
import { STOCK_INTERCEPTORS } from './stock.ts';

const MODULE_FILE = /\.[cm]?[jt]s$/;
/** A qualified Java class. The group is the name of its outermost class. */
const JAVA_CLASS = /^(?:\w+\.)+(\w+)(?:\$\w+)*$/;

function findModule(names: readonly string[], { moduleDirectories, runtime }: AgentHost): string | undefined {
  const paths = moduleDirectories.flatMap((directory) => names.map((name) => resolve(directory, name)));
  return paths.find((path) => runtime.files.statSync(path) !== null);
}

/** Validates what a module returned. Header values of any type become strings. */
function toEvent(result: unknown): FlumeEvent | null {
  if (result === null) return null;
  if (result instanceof Promise) {
    result.catch(() => undefined);
    throw new TypeError('it must not be async');
  }
  const { body, headers } = (result ?? {}) as { body?: unknown; headers?: object };
  if (typeof body !== 'string' && !(body instanceof Uint8Array)) {
    throw new TypeError('it must return null, or an event whose body is a Buffer or a string');
  }
  const event = newEvent(Buffer.isBuffer(body) ? body : Buffer.from(body));
  for (const [name, value] of Object.entries(headers ?? {})) {
    if (value !== undefined && value !== null) event.headers[name] = String(value);
  }
  return event;
}

async function moduleInterceptor(section: Section, path: string): Promise<Interceptor> {
  const intercept = await importUserModule(path).catch((error) => {
    throw new ConfigError(`cannot load the interceptor ${path}: ${causeText(error)}`);
  });
  if (typeof intercept !== 'function') {
    throw new ConfigError(`the interceptor ${path} has no function as its default export`, {
      hint: 'write: export default (event, settings) => event',
    });
  }
  const settings = Object.freeze(Object.fromEntries(section.entries()));
  return (event) => {
    try {
      return toEvent(intercept(event, settings));
    } catch (error) {
      throw new KtsError(`the interceptor ${path} failed: ${causeText(error)}`);
    }
  };
}

async function planInterceptor(section: Section, host: AgentHost): Promise<Interceptor> {
  const type = section.required('type');
  const directories = host.moduleDirectories.join(' or ');
  if (MODULE_FILE.test(type)) {
    const path = findModule([type], host);
    if (path === undefined) throw section.invalid('type', `the file was not found in ${directories}`);
    return moduleInterceptor(section, path);
  }
  const className = JAVA_CLASS.exec(type)?.[1];
  if (className === undefined || findType(STOCK_INTERCEPTORS, type) !== undefined) {
    return requireType(STOCK_INTERCEPTORS, section, 'interceptor', type)(section, host);
  }
  // A module named after the class lets Flume and kts share one agent file.
  const path = findModule([`${className}.mjs`, `${className}.js`], host);
  if (path !== undefined) {
    host.log.info(`${section.path}: using ${path} in place of ${type}`);
    return moduleInterceptor(section, path);
  }
  throw new ConfigError(`cannot run the Java interceptor ${type} in ${section.path}.type`, {
    hint: `write it in JavaScript as ${className}.mjs in ${directories}; see drop-invalid-json.mjs and header-from-field.mjs in kts's examples/flume`,
  });
}

export async function planInterceptors(source: Section, host: AgentHost): Promise<Interceptor> {
  const chain: Interceptor[] = [];
  for (const name of source.list('interceptors')) {
    chain.push(await planInterceptor(source.child(`interceptors.${name}`), host));
  }
  return (original) => {
    let event: FlumeEvent | null = original;
    for (const intercept of chain) if (event !== null) event = intercept(event);
    return event;
  };
}
