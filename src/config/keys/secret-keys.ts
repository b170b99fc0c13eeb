/** Recognises keys whose values must not be shown, such as passwords. */
const SECRET = /password|secret|jaas|credential|\.key$|private|user\.info/i;

/** What is shown in the place of a secret. */
export const HIDDEN = '[hidden]';

export function isSecretKey(key: string): boolean {
  return SECRET.test(key);
}
