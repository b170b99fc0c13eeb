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

/** Hides the values of the parameters that a store's URL does not have, which may be secrets. The URL may be malformed. */
export function withoutUnknownParameters(url: string): string {
  if (url.startsWith('/')) return url;
  return url.replace(/([?&])([^?&]+)/g, (whole, separator: string, parameter: string, at: number) => {
    if (/^(?:endpoint|region|path-style)=/.test(parameter)) return whole;
    const name = /^[\w.-]{1,24}=/.exec(parameter)?.[0];
    // A prefix may contain '&'.
    if (!parameter.includes('=') && !url.slice(0, at + 1).includes('?')) return whole;
    return `${separator}${name ?? ''}${HIDDEN}`;
  });
}
