/** Recognises keys whose values must not be shown, such as passwords. */
const SECRET =
  /password|secret|jaas|credential|\.key$|private|user\.info|session\.token|sas\.token|connection\.string/i;

/** The placeholder that is printed instead of a secret. */
export const HIDDEN = '[hidden]';

export function isSecretKey(key: string): boolean {
  return SECRET.test(key);
}

/** User info, in which an AWS secret may have unescaped slashes, or a parameter that is named like a secret. */
const URL_SECRET = /^[^/]*@|\/\/[^/]*(?::.*)?@|[?&][^=&]*(?:secret|password|token|key|credential|signature)[^=&]*=/is;

/** Whether the URL of an object store seems to hold credentials. The URL may be malformed. */
export function hasCredentials(url: string): boolean {
  return !url.startsWith('file:///') && URL_SECRET.test(url.replace(/%(?:2f|3a|40)/gi, decodeURIComponent));
}
