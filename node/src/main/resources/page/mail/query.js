// What people write into the search field, as JMAP has it (RFC 8621 4.4.1).

const UNITS = {k: 1024, m: 1024 ** 2, g: 1024 ** 3};

/** @type {Record<string, (value: string) => object | null>} */
const WORDS = {
  from: (value) => ({from: value}),
  to: (value) => ({to: value}),
  cc: (value) => ({cc: value}),
  subject: (value) => ({subject: value}),
  body: (value) => ({body: value}),
  filename: (value) => ({attachmentName: value}),
  has: (value) => (value === 'attachment' ? {hasAttachment: true} : null),
  is: (value) => ({unread: {notKeyword: '$seen'}, read: {hasKeyword: '$seen'}, starred: {hasKeyword: '$flagged'}, answered: {hasKeyword: '$answered'}})[value] ?? null,
  before: (value) => day(value, 'before'),
  after: (value) => day(value, 'after'),
  larger: (value) => size(value, 'minSize'),
  smaller: (value) => size(value, 'maxSize'),
};

/** The words that have a meaning, for who asks what there is. */
export const KNOWN = 'from: to: subject: in: filename: OR has:attachment is:unread is:starred before:2026-12-31 after:2026-01-01 larger:5M smaller:1M cc: body: -'.split(' ');

function day(/** @type {string} */ value, /** @type {string} */ name) {
  // A date without a time would be read as UTC, but the user means their own midnight.
  const time = Date.parse(/^\d{4}-\d\d-\d\d$/.test(value) ? `${value}T00:00` : value);
  return Number.isNaN(time) ? null : {[name]: new Date(time).toISOString().replace(/\.\d+/, '')};
}

function size(/** @type {string} */ value, /** @type {string} */ name) {
  const [, number, unit] = /^(\d+)([kmg]?)b?$/i.exec(value) ?? [];
  return number ? {[name]: Number(number) * (UNITS[/** @type {'k'} */ (unit.toLowerCase())] ?? 1)} : null;
}

const TOKEN = /-?\(|\)|(-?)(?:(\w+):)?(?:"([^"]*)"?|([^\s()]+))/g;

/** Parentheses nested deeper than this are ignored. */
const MAX_DEPTH = 8;

const joined = (/** @type {string} */ operator, /** @type {object[]} */ conditions) => (conditions.length === 1 ? conditions[0] : {operator, conditions});
const not = (/** @type {object} */ condition) => ({operator: 'NOT', conditions: [condition]});

/**
 * A filter for all that is written: words, "several words", from:anna, -is:read, (a OR b). OR binds tighter than the implied
 * AND, so `invoice from:anna OR from:bob` finds the invoices of both.
 * @param {string} text
 * @param {(name: string) => string[]} foldersNamed the ids of the folders that `in:` means
 */
export function filterOf(text, foldersNamed) {
  const tokens = text.matchAll(TOKEN);

  /** @param {RegExpMatchArray} token */
  function term([all, minus, name = '', quoted, plain]) {
    const value = quoted ?? plain;
    const operator = name.toLowerCase();
    const condition = operator === 'in' ? inFolder(value, foldersNamed) : Object.hasOwn(WORDS, operator) ? WORDS[operator](value) : null;
    const found = condition ?? {text: name ? all.slice(minus.length) : value};
    return minus ? not(found) : found;
  }

  /** Reads up to the closing parenthesis or the end. @returns {object | null} null if there is no term */
  function group(/** @type {number} */ depth) {
    /** @type {object[][]} each is a list of alternatives */
    const terms = [];
    let isAlternative = false;
    for (let {value: token} = tokens.next(); token && !(token[0] === ')' && depth); {value: token} = tokens.next()) {
      const [word] = token;
      const isOpening = word === '(' || word === '-(';
      const inner = isOpening && depth < MAX_DEPTH ? group(depth + 1) : null;
      const condition = isOpening ? inner && (word === '(' ? inner : not(inner)) : ['OR', 'AND', ')'].includes(word) ? null : term(token);
      if (condition) {
        isAlternative ? terms[terms.length - 1].push(condition) : terms.push([condition]);
      }
      isAlternative = word === 'OR' && terms.length > 0;
    }
    return terms.length ? joined('AND', terms.map((alternatives) => joined('OR', alternatives))) : null;
  }

  return group(0) ?? {text};
}

/**
 * @param {string} name
 * @param {(name: string) => string[]} foldersNamed
 */
function inFolder(name, foldersNamed) {
  const ids = foldersNamed(name);
  // An empty condition matches everything (RFC 8621 4.4.1).
  return ids.length ? joined('OR', ids.map((id) => ({inMailbox: id}))) : /^(?:anywhere|all)$/i.test(name) ? {} : not({});
}
