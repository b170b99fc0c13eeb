/** The route of `--via`, which reaches a command's clients as the client property kts.via. target.ts selects it. */
import { VIA_KEY, viaOf } from '../../base/via-key.ts';
import type { CommandContext } from '../command.ts';

/** Returns the value of `--via` or `--to-via`. Each further use of the option adds to an address map. */
export function routeOption({ options }: CommandContext, name: 'via' | 'to-via'): string | undefined {
  return options?.has(name) ? options.values(name).join(',') : undefined;
}

export function withRoute(properties: Map<string, string>, via: string | undefined): Map<string, string> {
  return via === undefined ? properties : properties.set(VIA_KEY, via);
}

/**
 * Starts the route that the properties name, and returns it as an option for a client. This happens before any timeout
 * runs, because the user may have to type a password. Throws if the route does not work.
 */
export async function startRoute(
  { output }: CommandContext,
  properties: ReadonlyMap<string, string>,
): Promise<{ readonly via?: string }> {
  const via = viaOf(properties);
  if (via === undefined) return {};
  const { routeOf } = await import('../../runtime/net/routes/open-route.ts');
  await routeOf(via).start?.((line) => output.err(`kts: ${line}\n`));
  return { via };
}
