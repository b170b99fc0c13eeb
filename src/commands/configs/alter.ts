/** `configs --alter`: applies a change and converts its errors to messages for both modes. */
import type { AdminClient } from '../../admin/admin-client.ts';
import {
  type AlterOptions,
  alterWithoutUnits,
  type ConfigChanges,
  type ConfigFault,
  MIN_ITERATIONS,
} from '../../admin/configs/config-changes.ts';
import type { Entities } from '../../admin/configs/config-entities.ts';
import { IP_QUOTAS, QUOTAS } from '../../admin/configs/known-configs.ts';
import { inSetOrder } from '../../base/java/order.ts';
import { EXIT } from '../../base/kts-error.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { SCRAM_MECHANISMS } from '../../client/admin/scram.ts';
import { MAX_ITERATIONS } from '../../security/sasl/scram.ts';
import { noSuchBroker } from './describe.ts';

function notFound(message: string, hint: string, strictText: string): CommandError {
  return new CommandError(message, { stage: 'run', exitCode: EXIT.notFound, strictText, hint });
}

type FaultOf<Kind extends ConfigFault['fault']> = Extract<ConfigFault, { readonly fault: Kind }>;

function unexpectedKeys({ type, operation, keys }: FaultOf<'unexpected keys'>): CommandError {
  const inSet = inSetOrder(keys, (key) => key);
  if (type === 'ips') {
    const text = `Only connection quota configs can be added for 'ips' using --bootstrap-server. Unexpected config names: ${inSet.join(', ')}`;
    return usageError(`${keys.join(', ')}: only connection quotas can be set for ips`, IP_QUOTAS.join(', '), text);
  }
  const kind = type === 'clients' ? 'quota' : 'quota and SCRAM credential';
  const credentials = type === 'users' ? `; credentials: ${SCRAM_MECHANISMS.join(', ')}` : '';
  const verb = operation === 'set' ? 'added' : 'deleted';
  return usageError(
    `${keys.join(', ')}: only ${kind} configs can be set for ${type}`,
    `quotas: ${QUOTAS.join(', ')}${credentials}`,
    `Only ${kind} configs can be ${verb} for '${type}' using --bootstrap-server. Unexpected config names: ${inSet.join(',')}`,
  );
}

function credentialError({ mechanism, problem, iterations }: FaultOf<'credential'>): CommandError {
  const example = `for example --add-config '${mechanism}=[iterations=8192,password=…]'`;
  const noNumber = `For input string: "${iterations}"`;
  switch (problem) {
    case 'no password': {
      const strictText = `Invalid credential property ${mechanism.replaceAll('-', '_')}=[hidden]`;
      return usageError(`${mechanism} requires a password`, example, strictText);
    }
    case 'iterations are no number':
      return usageError(`${mechanism}: iterations must be a number`, example, noNumber);
    case 'too many iterations':
      return usageError(`${mechanism} allows at most ${MAX_ITERATIONS} iterations`, example, noNumber);
    case 'too few iterations': {
      const strictText = `Iterations ${iterations} is less than the minimum ${MIN_ITERATIONS} required for ${mechanism}`;
      return usageError(`${mechanism} requires at least ${MIN_ITERATIONS} iterations`, example, strictText);
    }
  }
}

function validationError(fault: Exclude<ConfigFault, FaultOf<'unknown broker'>>): Error {
  switch (fault.fault) {
    case 'unknown loggers': {
      const { broker, keys } = fault;
      const hint = `kts configs --describe --broker-logger ${broker} lists them`;
      return notFound(
        `broker ${broker} has no logger ${keys.join(', ')}`,
        hint,
        `Invalid broker logger(s): ${keys.join(',')}`,
      );
    }
    case 'unexpected keys':
      return unexpectedKeys(fault);
    case 'credential of all users': {
      const text =
        'The use of --entity-default or --user-defaults is not allowed with User SCRAM Credentials using --bootstrap-server.';
      return usageError('SCRAM credentials cannot be set for the default user', 'pass --user NAME', text);
    }
    case 'quotas beside credentials': {
      const text =
        "Cannot alter both quota and SCRAM credential configs simultaneously for 'users' using --bootstrap-server.";
      return usageError(
        'quotas and SCRAM credentials cannot be changed together',
        'use a separate command for each',
        text,
      );
    }
    case 'quota is no number': {
      const { key, value } = fault;
      const strictText = `Cannot parse quota configuration value for ${key}: ${value}`;
      return usageError(`${key} must be a number, not '${value}'`, undefined, strictText);
    }
    case 'quotas are not set': {
      const hint = 'kts configs --describe shows what is set';
      const strictText = `Invalid config(s): ${fault.keys.join(',')}`;
      return notFound(`${fault.keys.join(', ')}: not set, so it cannot be removed`, hint, strictText);
    }
    case 'credential':
      return credentialError(fault);
  }
}

export async function alter(
  client: AdminClient,
  entities: Entities,
  changes: ConfigChanges,
  options: AlterOptions,
): Promise<void> {
  if (entities.types.length !== entities.names.length) {
    const text = 'An entity name must be specified for every entity type';
    throw usageError(
      'each entity type requires a name',
      'add --entity-name or --entity-default after each --entity-type',
      text,
    );
  }
  const fault = await alterWithoutUnits(client, entities, changes, options);
  if (fault?.fault === 'unknown broker') throw await noSuchBroker(client, fault.id, fault.known);
  if (fault !== null) throw validationError(fault);
}
