// What the page itself can tell about a filter of Email/query (RFC 8621 4.4.1).

/**
 * @typedef {{operator?: string, conditions?: Filter[], [condition: string]: unknown}} Filter
 * @typedef {Record<string, (mail: any, value: any) => unknown>} Conditions tests of a message, by the names of conditions
 * @typedef {{mailboxIds: Record<string, true>}} Filed
 */

/** @type {Conditions} */
const ON_FOLDERS = {
  inMailbox: (mail, id) => mail.mailboxIds[id],
  inMailboxOtherThan: (mail, ids) => Object.keys(mail.mailboxIds).some((id) => !ids.includes(id)),
};

/** The conditions that a message's folders, keywords and time decide. @type {Conditions} */
export const ON_METADATA = {
  ...ON_FOLDERS,
  hasKeyword: (mail, keyword) => mail.keywords[keyword],
  notKeyword: (mail, keyword) => !mail.keywords[keyword],
  before: (mail, time) => Date.parse(mail.receivedAt) < Date.parse(time),
  after: (mail, time) => Date.parse(mail.receivedAt) >= Date.parse(time),
};

/**
 * @param {Filter} filter
 * @param {object} mail
 * @param {Conditions} known
 * @returns {boolean | undefined} undefined if it depends on a condition that is not known
 */
export function evaluate(filter, mail, known) {
  const {operator = 'AND', conditions} = filter;
  const results = conditions?.map((each) => evaluate(each, mail, known))
    ?? Object.entries(filter).map(([name, value]) => known[name] && Boolean(known[name](mail, value)));
  if (results.includes(operator !== 'AND')) {
    return operator === 'OR';
  }
  return results.includes(undefined) ? undefined : operator !== 'OR';
}

/** Whether a message that is in just these folders can match. */
export const canMatchIn = (/** @type {Filter} */ filter, /** @type {string[]} */ folders) =>
  folders.length > 0 && evaluate(filter, {mailboxIds: Object.fromEntries(folders.map((id) => [id, true]))}, ON_FOLDERS) !== false;

/** A message can be in several folders. A list with this filter means its copies in these, and leaves the others alone. */
export function copiesOf(/** @type {Filed} */ mail, /** @type {Filter} */ filter) {
  const all = Object.keys(mail.mailboxIds);
  const matching = all.filter((id) => canMatchIn(filter, [id]));
  // "in:a in:b" finds the messages that are in both.
  return !canMatchIn(filter, all) ? [] : matching.length ? matching : all;
}

/** The server allows 200 terms in a filter, and a period takes four. */
const MAX_PERIODS = 16;

export const utc = (/** @type {number} */ time) => new Date(time).toISOString().replace(/\.\d+/, '');

/** JMAP cannot ask which of some messages match. This filter has them all, and few others: it leaves out the longest gaps between them. @returns {Filter} */
export function around(/** @type {{receivedAt: string}[]} */ mails) {
  const times = [...new Set(mails.map((mail) => Date.parse(mail.receivedAt)))].sort((a, b) => a - b);
  const gapBefore = (/** @type {number} */ index) => (index ? times[index] - times[index - 1] : Infinity);
  const starts = [...times.keys()].sort((a, b) => gapBefore(b) - gapBefore(a)).slice(0, MAX_PERIODS).sort((a, b) => a - b);
  return {operator: 'OR', conditions: starts.map((start, index) => ({after: utc(times[start]), before: utc(times[(starts[index + 1] ?? times.length) - 1] + 1000)}))};
}
