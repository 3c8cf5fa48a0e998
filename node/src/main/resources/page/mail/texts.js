/** @typedef {typeof import('./texts/en.js').default} Texts */

/** Languages that there is a file for. */
const LANGUAGES = ['en', 'it', 'he', 'ar'];
const FROM_THE_RIGHT = ['he', 'ar'];
const KEPT = 'staffetta-language';

/** @type {any} */
let texts = {};

/**
 * A text in the reader's language.
 * @param {keyof Texts} key
 * @param {any[]} values
 * @returns {string}
 */
export const t = Object.assign((/** @type {any} */ key, /** @type {any[]} */ ...values) => {
  const text = texts[key];
  return typeof text === 'function' ? text(...values) : text ?? key;
}, {language: 'en', locale: 'en'});

export const languages = LANGUAGES;

/** Loads the texts: what the reader chose, else what his browser prefers. */
export async function loadTexts(chosen = localStorage.getItem(KEPT)) {
  const wanted = [chosen, ...navigator.languages].map((each) => each && new Intl.Locale(each).language);
  t.language = wanted.find((each) => LANGUAGES.includes(each ?? '')) ?? 'en';
  // Dates and numbers follow the browser's region, also in a language that has no texts here, unless the user chose another language.
  t.locale = (chosen ? navigator.languages.find((each) => new Intl.Locale(each).language === t.language) : navigator.languages[0]) ?? t.language;
  texts = (await import(`./texts/${t.language}.js`)).default;
  document.documentElement.lang = t.language;
  document.documentElement.dir = FROM_THE_RIGHT.includes(t.language) ? 'rtl' : 'ltr';
}

export async function chooseLanguage(/** @type {string} */ language) {
  localStorage.setItem(KEPT, language);
  await loadTexts();
}

const DAY = 86_400_000;

/** When it was, as short as one understands it. */
export function briefTime(/** @type {string} */ time) {
  const at = new Date(time);
  const now = new Date();
  const isToday = at.toDateString() === now.toDateString();
  return at.toLocaleString(t.locale, isToday
    ? {timeStyle: 'short'}
    : at < now && now.getTime() - at.getTime() < 6 * DAY ? {weekday: 'short'}
    : at.getFullYear() === now.getFullYear() ? {day: 'numeric', month: 'short'} : {day: 'numeric', month: 'short', year: 'numeric'});
}

export const longTime = (/** @type {string} */ time) => new Date(time).toLocaleString(t.locale, {dateStyle: 'long', timeStyle: 'short'});
