/** Looks up SCRAM credentials in the committed metadata, so a change applies from the next authentication. */
import { EMPTY_IMAGE, type MetadataImage } from '../../metadata/image.ts';
import { scramCredential, scramCredentials } from '../../metadata/scram-credentials.ts';
import { MIN_ITERATIONS } from '../../security/sasl/scram.ts';
import type { ScramAccounts } from '../../security/sasl/scram-server.ts';
import type { TokenAccounts } from './token-accounts.ts';

export function scramAccounts(image: () => MetadataImage | undefined, tokens: TokenAccounts): ScramAccounts {
  const records = () => (image() ?? EMPTY_IMAGE).scram;
  return {
    ofUser: ({ type }, name) => {
      const credential = scramCredential(records(), type, name);
      return credential === undefined ? undefined : { credential, principal: { type: 'User', name } };
    },
    ofToken: (mechanism, tokenId) => tokens.find(mechanism, tokenId),
    // Any user's count will do, because a cluster's credentials are usually all created the same way.
    usualIterations: ({ type }) => {
      for (const { mechanism, iterations } of scramCredentials(records())) if (mechanism === type) return iterations;
      return MIN_ITERATIONS;
    },
  };
}
