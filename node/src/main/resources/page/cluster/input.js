// What administrators type into forms, read as they mean it.
import {bytes, isDecimal} from '../parts/amounts.js';

/** Completes a name that was typed without its domain. */
export function inDomain(/** @type {string} */ typed, /** @type {string} */ domain) {
  const name = typed.trim();
  return name.includes('@') || !name || !domain ? name : `${name}@${domain}`;
}

/** The addresses in a field, each once. A quoted local part may contain separators (RFC 5321 4.1.2). */
export const addressList = (/** @type {string} */ text, /** @type {string} */ domain) =>
  [...new Set((text.match(/(?:"(?:\\.|[^"\\])*"|[^\s,;])+/g) ?? []).map((each) => inDomain(each, domain)))];

/** Whether two addresses differ at most in case, in whatever script. */
export const isSameAddress = (/** @type {string} */ a, /** @type {string} */ b) => a.trim().localeCompare(b.trim(), 'en', {sensitivity: 'accent'}) === 0;

/** A size setting for a field. The server writes 5 GB in bytes. */
export function sizeField(/** @type {string} */ value) {
  if (!/^\d+$/.test(value)) {
    return value.replace(/[KMGT]$/, ' $&iB');
  }
  return isDecimal(Number(value)) ? bytes(Number(value)) : `${value} B`;
}
