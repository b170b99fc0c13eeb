/** Enforces `channelBinding=require`. On its own, pg uses channel binding only if the server offers it. */
import type pg from 'pg';

const UNBOUND =
  'channelBinding=require, but the server did not authenticate with SASL SCRAM-SHA-256-PLUS; ' +
  'use TLS and scram-sha-256 on the server, or remove channelBinding';

/** Must be called before `connect`, so that the socket is closed before pg's own listeners can send the password. */
export function requireChannelBinding({ connection }: pg.Client): void {
  const reject = (): void => {
    connection.stream.destroy();
    connection.emit('error', new Error(UNBOUND));
  };
  connection.on('authenticationCleartextPassword', reject);
  connection.on('authenticationMD5Password', reject);
  connection.on('authenticationSASL', ({ mechanisms }: { readonly mechanisms: readonly string[] }) => {
    if (!mechanisms.includes('SCRAM-SHA-256-PLUS')) reject();
  });
  connection.once('readyForQuery', reject);
  // pg fails the connection unless this message has the server's valid signature.
  connection.once('authenticationSASLFinal', () => connection.off('readyForQuery', reject));
}
