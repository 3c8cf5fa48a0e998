// People and their addresses, as JMAP has them: {name, email}.

/** @typedef {{name?: string | null, email: string}} Address */

/** Text of strangers, without what would turn or hide the rest of a line. */
export const clean = (/** @type {string | null | undefined} */ text) => (text ?? '').replace(/[\p{Cc}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu, ' ').trim();

export const nameOf = (/** @type {Address | undefined} */ address) => clean(address?.name) || clean(address?.email);

/** Names in a line of another direction: each runs its own way, and the line goes on as before (UAX 9, 2.5). */
export const named = (/** @type {Address[] | null | undefined} */ people) => (people ?? []).map((one) => `\u2068${nameOf(one)}\u2069`).join(', ');

/** Which way a subject runs, as HTML's dir has it: what programs put before it, such as "Re:", does not say. */
export const wayOf = (/** @type {string} */ subject) =>
  /^(?:\s*\p{L}{1,5}(?:\[\d+\])?\s*[:：])*\P{L}*[\p{Script=Arabic}\p{Script=Hebrew}\p{Script=Syriac}\p{Script=Thaana}\p{Script=Nko}]/u.test(subject) ? 'rtl' : 'auto';

/** One as it is written into a field. */
export function written(/** @type {Address} */ {name, email}) {
  const text = clean(name);
  return !text || text === email ? email : /[",;<>@()]/.test(text) ? `"${text.replaceAll(/["\\]/g, '')}" <${email}>` : `${text} <${email}>`;
}

export const allWritten = (/** @type {Address[] | null | undefined} */ addresses) => (addresses ?? []).map(written).join(', ');

/** The pieces of a field, each with where it stands; commas in quotes divide nothing. */
const pieces = (/** @type {string} */ text) => [...text.matchAll(/(?:"(?:[^"\\]|\\.)*"|[^,;"])+/g)].filter(([piece]) => piece.trim());

/** What is written in a field: addresses. */
export const read = (/** @type {string} */ text) =>
  pieces(text).map(([piece]) => {
    const [, name, email] = /^\s*(.*?)\s*<((?:"(?:[^"\\]|\\.)*")?[^<>]*)>\s*$/.exec(piece) ?? [];
    return email === undefined ? {name: null, email: piece.trim()} : {name: name.replaceAll('"', '').trim() || null, email: email.trim()};
  });

/** What is wrong with what is written, if anything. */
export const firstBad = (/** @type {string} */ text) => read(text).find(({email}) => !/^(?:"(?:[^"\\]|\\.)+"|[^\s@]+)@[^\s@]+$/.test(email))?.email;

/** The part before the @ may be quoted (RFC 5322 3.4.1). */
const ADDRESS = /(?:"(?:[^"\\]|\\.)+"|[^\s<>,;:"()[\]]+)@[^\s<>,;:"()[\]]+/g;

/**
 * Turns pasted text into a list for an address field: a spreadsheet column, rows of name and address, or another client's list.
 * What is not an address is kept, so that sending reports it and no recipient is lost silently.
 * @param {string} text
 */
export function pastedAddresses(text) {
  return text.replace(/\bmailto:/gi, '').split(/[\r\n]+/).flatMap((line) => {
    const cells = line.split('\t').map((cell) => cell.trim()).filter(Boolean);
    const [names, emails] = [cells.filter((cell) => !cell.includes('@')), cells.filter((cell) => cell.includes('@'))];
    return names.length && emails.length === 1 && !/[\s<,;]/.test(emails[0]) ? [written({name: names.join(' '), email: emails[0]})] : cells.flatMap(addressesInLine);
  }).join(', ');
}

function addressesInLine(/** @type {string} */ line) {
  // Outlook separates addresses by semicolons and does not quote the comma in "Doe, Jane <jane@example.net>".
  const quoted = line.replace(/(^|;)\s*([^"<>@;,]+,[^"<>@;,]+?)\s*(?=<)/g, '$1"$2" ');
  return read(quoted).flatMap((address) => {
    const found = address.email.match(ADDRESS) ?? [];
    const name = address.name ?? address.email.replace(ADDRESS, '').replace(/["()[\]]/g, '').trim();
    return found.length === 1 ? [written({name, email: found[0]})] : found.length ? address.email.split(/\s+/) : [written(address)];
  });
}
