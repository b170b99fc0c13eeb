/** Creates the first administrator, or applies the password that the environment gives for it. */
import { EXIT, KtsError } from '../../../../base/kts-error.ts';
import type { Random } from '../../../../runtime/runtime.ts';
import type { AccessOptions } from '../access-options.ts';
import type { AccessStore } from './access-store.ts';
import type { Account, Password } from './accounts.ts';
import { INITIAL_ACCOUNT, INITIAL_PASSWORD } from './authenticator.ts';
import { randomSecret } from './credentials.ts';
import { nameSchema } from './schemas.ts';

type Log = (line: string) => void;

/** Reports whether the account still has a first password that no one has used. */
function isUnclaimed(account: Account | undefined): boolean {
  return account !== undefined && account.passwordState !== 'chosen' && account.lastSignInMs === null;
}

async function savePassword(
  { accounts, passwords }: AccessStore,
  name: string,
  text: string,
  passwordState: Password['passwordState'],
): Promise<void> {
  const password = { hash: await passwords.hash(text), passwordState };
  if (accounts.find(name) === undefined) accounts.create(name, ['admin'], password);
  else accounts.setPassword(name, password);
}

/** The password may be short, because it was chosen for another console. An unchanged password keeps its sessions. */
async function applyConfiguredAccount(
  store: AccessStore,
  account: NonNullable<AccessOptions['configuredAccount']>,
): Promise<void> {
  const { accounts, passwords } = store;
  const { data: name, error } = nameSchema.safeParse(account.name);
  if (name === undefined) {
    throw new KtsError(`invalid user name '${account.name}'`, {
      hint: `${error?.issues[0]?.message}`,
      exitCode: EXIT.usage,
    });
  }
  const existing = accounts.find(name);
  if (existing?.passwordState === 'chosen' && (await passwords.verify(account.password, existing.hash))) return;
  await savePassword(store, name, account.password, 'chosen');
  // An earlier start may have logged a first password, which must not stay valid.
  if (existing === undefined && isUnclaimed(accounts.find(INITIAL_ACCOUNT))) accounts.delete(INITIAL_ACCOUNT);
}

/** Never replaces a password that a user has chosen, and does not bring back an `admin` that another one has deleted. */
async function applyAdminPassword(store: AccessStore, password: string, log: Log): Promise<void> {
  const { accounts, passwords } = store;
  const account = accounts.find(INITIAL_ACCOUNT);
  if (account === undefined ? !accounts.hasAdministrator() : isUnclaimed(account)) {
    return savePassword(store, INITIAL_ACCOUNT, password, 'chosen');
  }
  if (await passwords.verify(password, account?.hash)) return;
  const reason = account === undefined ? 'does not exist' : 'already has another password';
  log(`KTS_UI_ADMIN_PASSWORD is not used, because the account ${INITIAL_ACCOUNT} ${reason}; see kts ui-access --help`);
}

export async function setUpAdministrator(
  store: AccessStore,
  { configuredAccount, adminPassword, generatesPassword }: AccessOptions,
  random: Random,
  log: Log,
): Promise<void> {
  if (configuredAccount !== undefined) return applyConfiguredAccount(store, configuredAccount);
  if (adminPassword !== undefined) return applyAdminPassword(store, adminPassword, log);
  const accounts = store.accounts.list();
  if (generatesPassword && accounts.every((account) => account.name === INITIAL_ACCOUNT && isUnclaimed(account))) {
    // In a container, no browser connects from loopback to use the initial password.
    const password = randomSecret(random, 12);
    await savePassword(store, INITIAL_ACCOUNT, password, 'temporary');
    log(`sign in as ${INITIAL_ACCOUNT} with the password ${password} and choose a new one`);
  } else if (accounts.length === 0) await savePassword(store, INITIAL_ACCOUNT, INITIAL_PASSWORD, 'initial');
}
