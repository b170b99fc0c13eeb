/** Recognises keys whose values must not be shown, such as passwords. */
const SECRET = /password|secret|jaas|credential|\.key$|private|user\.info/i;

/** The placeholder that is printed instead of a secret. */
export const HIDDEN = '[hidden]';

export function isSecretKey(key: string): boolean {
  return SECRET.test(key);
}
