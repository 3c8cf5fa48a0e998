// What people write into the search field, as JMAP has it (RFC 8621 4.4.1).
import {utc} from './filter.js';

/** @typedef {import('./filter.js').Filter} Filter */

/** A term that would silently find nothing, or the wrong messages. The message is the term. */
export class BadSearch extends Error {
  /**
   * @param {'badSearchDate' | 'badSearchSize' | 'badSearchFolder' | 'badSearchTerm'} reason
   * @param {string} term
   */
  constructor(reason, term) {
    super(term);
    this.reason = reason;
  }
}

const UNITS = {b: 1, k: 1024, m: 1024 ** 2, g: 1024 ** 3};

/** @type {Record<string, Filter>} */
const STATES = {
  'has:attachment': {hasAttachment: true},
  'is:unread': {notKeyword: '$seen'},
  'is:read': {hasKeyword: '$seen'},
  'is:starred': {hasKeyword: '$flagged'},
  'is:answered': {hasKeyword: '$answered'},
};

/** Each gives nothing for a value that it does not understand. @type {Record<string, (value: string, options: Options) => Filter | undefined>} */
const WORDS = {
  from: (value) => ({from: value}),
  to: (value) => ({to: value}),
  cc: (value) => ({cc: value}),
  bcc: (value) => ({bcc: value}),
  subject: (value) => ({subject: value}),
  body: (value) => ({body: value}),
  filename: (value) => ({attachmentName: value}),
  has: (value) => STATES[`has:${value.toLowerCase()}`],
  is: (value) => STATES[`is:${value.toLowerCase()}`],
  in: (value, {foldersNamed}) => inFolder(value, foldersNamed),
  before: (value, {locale}) => day(value, 'before', locale),
  after: (value, {locale}) => day(value, 'after', locale),
  larger: (value) => size(value, 'minSize'),
  smaller: (value) => size(value, 'maxSize'),
};

/** @type {Record<string, BadSearch['reason']>} */
const REASONS = {in: 'badSearchFolder', before: 'badSearchDate', after: 'badSearchDate', larger: 'badSearchSize', smaller: 'badSearchSize'};

/** The words that have a meaning, for who asks what there is. */
export const KNOWN = 'from: to: subject: in: filename: OR has:attachment is:unread is:starred before:2026-12-31 after:2026-01-01 larger:5M smaller:1M cc: body: -'.split(' ');

/** The numbers in a text, which may have Arabic or Persian digits. */
const numbersIn = (/** @type {string} */ text) => text.replace(/[٠-٩۰-۹]/g, (digit) => String(digit.charCodeAt(0) % 16)).replace(/\p{Cf}/gu, '').replace(/\.$/, '').split(/[-./]/);

/** A date means the user's own midnight, and a year or month its first day. Where day and month can be either way round, the locale decides. */
function day(/** @type {string} */ value, /** @type {string} */ name, /** @type {string} */ locale) {
  const numbers = numbersIn(value);
  const [a, b = 1, c = 1] = numbers.map((each) => (/^\d+$/.test(each) ? Number(each) : NaN));
  const order = new Intl.DateTimeFormat(locale).formatToParts(0).map(({type}) => type);
  const isDayFirst = value.includes('.') || order.indexOf('day') < order.indexOf('month');
  const year = numbers[2]?.length === 4 ? c : numbers[2]?.length === 2 && order[0] !== 'year' ? 2000 + c : NaN;
  const readings = numbers[0].length === 4 ? [[a, b, c]] : isDayFirst ? [[year, b, a], [year, a, b]] : [[year, a, b], [year, b, a]];
  const date = readings.map(([y, m, d]) => new Date(y, m - 1, d)).find((each, index) => each.getMonth() === readings[index][1] - 1 && each.getDate() === readings[index][2]);
  const time = /^\d{4}-\d\d-\d\dT/.test(value) ? Date.parse(value) : numbers.length <= 3 && date?.getTime();
  return time || time === 0 ? {[name]: utc(time)} : undefined;
}

function size(/** @type {string} */ value, /** @type {string} */ name) {
  const [, number, unit] = /^(\d{1,9}(?:[.,]\d\d?)?) ?(b|[kmg](?=i?b$|$))i?b?$/i.exec(value) ?? [];
  return number ? {[name]: Math.round(Number(number.replace(',', '.')) * UNITS[/** @type {'k'} */ (unit.toLowerCase())])} : undefined;
}

/** Only a known operator may have a space after it: "Re: x" is two words. */
const TOKEN = new RegExp(String.raw`-?\(|\)|(-?)(?:(${Object.keys(WORDS).join('|')}):\s*)?(?:"([^"]*)"?|([\d.,]+ [kmg]b?(?=[\s)]|$)(?<=er:\s*\S+ \S+)|[^\s()]+))`, 'gi');

/** Parentheses nested deeper than this are ignored. */
const MAX_DEPTH = 8;

const joined = (/** @type {string} */ operator, /** @type {Filter[]} */ conditions) => (conditions.length === 1 ? conditions[0] : {operator, conditions});
const not = (/** @type {Filter} */ condition) => ({operator: 'NOT', conditions: [condition]});

/**
 * @typedef {object} Options
 * @property {(name: string) => string[]} foldersNamed the ids of the folders that `in:` means
 * @property {string[]} skipped the folders that are searched only if `in:` asks for a folder
 * @property {string} locale
 */

/**
 * A filter for all that is written: words, "several words", from:anna, -is:read, (a OR b). OR binds tighter than the implied
 * AND, so `invoice from:anna OR from:bob` finds the invoices of both.
 * @param {string} text
 * @param {Options} options
 * @returns {Filter}
 * @throws {BadSearch}
 */
export function filterOf(text, options) {
  const tokens = text.matchAll(TOKEN);
  let namesFolder = false;

  /**
   * @param {RegExpMatchArray} token
   * @param {boolean} isNegated by the groups around it
   */
  function term([all, minus, name = '', quoted, plain = ''], isNegated) {
    const value = quoted ?? plain;
    const operator = (name || (/^(\w+):$/.exec(plain)?.[1] ?? '')).toLowerCase();
    // Without quotes, the server finds the words in any order (RFC 8621 4.4.1).
    const words = /\s/.test(value) && !REASONS[operator] ? JSON.stringify(value.replace(/\s+/g, ' ')) : value;
    const found = Object.hasOwn(WORDS, operator) ? name && value && WORDS[operator](words, options) : {text: words};
    if (!found) {
      throw new BadSearch(REASONS[operator] ?? 'badSearchTerm', all);
    }
    namesFolder ||= operator === 'in' && isNegated === Boolean(minus);
    return minus ? not(found) : found;
  }

  /** Reads up to the closing parenthesis or the end. @returns {Filter | null} null if there is no term */
  function group(/** @type {number} */ depth, isNegated = false) {
    /** @type {Filter[][]} each is a list of alternatives */
    const terms = [];
    let isAlternative = false;
    for (let {value: token} = tokens.next(); token && !(token[0] === ')' && depth); {value: token} = tokens.next()) {
      const [word] = token;
      const isOpening = word === '(' || word === '-(';
      const inner = isOpening && depth < MAX_DEPTH ? group(depth + 1, isNegated !== (word === '-(')) : null;
      const condition = isOpening ? inner && (word === '(' ? inner : not(inner)) : ['OR', 'AND', ')'].includes(word) ? null : term(token, isNegated);
      if (condition) {
        isAlternative ? terms[terms.length - 1].push(condition) : terms.push([condition]);
      }
      isAlternative = word === 'OR' && terms.length > 0;
    }
    return terms.length ? joined('AND', terms.map((alternatives) => joined('OR', alternatives))) : null;
  }

  const filter = group(0) ?? {text};
  return namesFolder || !options.skipped.length ? filter : joined('AND', [filter, {inMailboxOtherThan: options.skipped}]);
}

/**
 * @param {string} name
 * @param {(name: string) => string[]} foldersNamed
 */
function inFolder(name, foldersNamed) {
  const ids = foldersNamed(name);
  // An empty condition matches everything (RFC 8621 4.4.1).
  return ids.length ? joined('OR', ids.map((id) => ({inMailbox: id}))) : /^(?:anywhere|all)$/i.test(name) ? {} : undefined;
}
