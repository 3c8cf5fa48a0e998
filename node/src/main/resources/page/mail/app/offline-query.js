// Answers the JMAP calls of webmail's views from the offline copy.
import {ON_METADATA, evaluate} from '../filter.js';

/** @typedef {import('./offline-copy.js').Summary} Summary */
/** @typedef {import('../addresses.js').Address} Address */

const folded = (/** @type {string} */ text) => text.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();
const has = (/** @type {string | null} */ text, /** @type {string} */ wanted) => folded(text ?? '').includes(folded(wanted.replace(/^"(.*)"$/, '$1')));
const people = (/** @type {Address[] | null} */ all) => (all ?? []).map(({name, email}) => `${name ?? ''} ${email}`).join(' ');

/** The conditions of RFC 8621 4.4.1 that a summary can decide. Text is looked for in the preview, not in the whole body. @type {Record<string, (email: Summary, value: any) => unknown>} */
const CONDITIONS = {
  ...ON_METADATA,
  hasAttachment: (email, isWanted) => email.hasAttachment === isWanted,
  from: (email, text) => has(people(email.from), text),
  to: (email, text) => has(people(email.to), text),
  subject: (email, text) => has(email.subject, text),
  text: (email, text) => has([people(email.from), people(email.to), email.subject, email.preview].join(' '), text),
};

/** The copy cannot answer a call. */
export class NotStored extends Error {}

/**
 * @param {[string, any][]} calls
 * @param {import('./offline-copy.js').Copy} copy
 * @param {(ids: string[]) => Promise<object[]>} loadBodies
 * @returns {Promise<any[]>} the result of each
 */
export async function answerCalls(calls, copy, loadBodies) {
  const byId = new Map(copy.emails.map((email) => [email.id, email]));
  /** @type {any[]} */
  const results = [];
  for (const [name, args] of calls) {
    const reference = args['#ids'];
    /** @type {string[]} */
    const ids = reference ? valuesAt(results[reference.resultOf], reference.path.split('/').slice(1)) : args.ids ?? [];
    /** @type {Record<string, () => object | Promise<object>>} */
    const methods = {
      'Mailbox/get': () => ({list: copy.folders}),
      'Identity/get': () => ({list: copy.identities}),
      'Email/query': () => query(copy.emails, args),
      'Email/parse': () => ({}),
      'SearchSnippet/get': () => ({list: []}),
      'Thread/get': () => ({list: ids.map((id) => ({id, emailIds: copy.emails.filter((email) => email.threadId === id).map((email) => email.id).reverse()}))}),
      'Email/get': async () => {
        const found = ids.flatMap((id) => byId.get(id) ?? []);
        const bodies = args.properties.includes('bodyValues') ? await loadBodies(found.map(({id}) => id)) : [];
        return {state: '', list: found.map((email, index) => ({...bodies[index], ...email}))};
      },
    };
    if (!methods[name]) {
      throw new NotStored(name);
    }
    results.push(await methods[name]());
  }
  return results;
}

/** Follows the path of a result reference (RFC 8620 3.7). @returns {any[]} */
function valuesAt(/** @type {any} */ value, /** @type {string[]} */ [step, ...rest]) {
  if (step === undefined) {
    return [value].flat();
  }
  return step === '*' ? value.flatMap((/** @type {unknown} */ each) => valuesAt(each, rest)) : valuesAt(value[step], rest);
}

function query(/** @type {Summary[]} */ emails, /** @type {any} */ {filter = {}, collapseThreads, position = 0, limit = Infinity}) {
  const matching = emails.filter((email) => matches(email, filter));
  const listed = collapseThreads ? matching.filter((email, index) => matching.findIndex(({threadId}) => threadId === email.threadId) === index) : matching;
  return {total: listed.length, ids: listed.slice(position, position + limit).map(({id}) => id)};
}

function matches(/** @type {Summary} */ email, /** @type {import('../filter.js').Filter} */ filter) {
  const isMatch = evaluate(filter, email, CONDITIONS);
  if (isMatch === undefined) {
    throw new NotStored('Email/query');
  }
  return isMatch;
}
