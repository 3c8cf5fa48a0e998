import {html} from '../../parts/html.js';
import {icon, iconButton} from '../../parts/icons.js';
import {change, state} from '../../parts/state.js';
import {firstBad} from '../addresses.js';
import {nameOf, wholeName} from '../mailboxes.js';
import {t} from '../texts.js';
import {FIELDS} from './script.js';

/** @typedef {import('./script.js').Rule} Rule */

/** One that nothing is known of yet. @returns {Rule} */
export const newRule = () => ({isAny: false, tests: [{field: 'from', text: ''}]});

/** In place of a folder. */
const GOOD_BYE = '-';

/**
 * Has a rule written in a dialog.
 * @param {Rule} rule
 * @param {Record<string, string>} names of what it may look for
 * @param {(rule: Rule) => Promise<void>} save
 */
export function ruleDialog(rule, names, save) {
  const tests = rule.tests.map((each) => ({...each}));
  change({sheet: () => ruleForm(names, save), rule: {...rule, tests}, ruleTrouble: '', isBusy: false});
}

const set = (/** @type {Partial<Rule>} */ changes) => change({rule: {...state.rule, ...changes}, ruleTrouble: ''});
const close = () => change({sheet: null});

/** The value of a field that was just changed. */
const valueOf = (/** @type {any} */ event) => event.target.value;

function setTest(/** @type {number} */ place, /** @type {object} */ changes) {
  set({tests: state.rule.tests.map((/** @type {object} */ each, /** @type {number} */ index) => (index === place ? {...each, ...changes} : each))});
}

function setFolder(/** @type {string} */ folder) {
  const {folder: _, isDeleted, ...rule} = state.rule;
  change({rule: folder === GOOD_BYE ? {...rule, isDeleted: true} : folder ? {...rule, folder} : rule, ruleTrouble: ''});
}

/** Only what is so stands in a rule. @returns {Rule} */
function finished(/** @type {any} */ rule) {
  const tests = rule.tests.map((/** @type {any} */ each) => ({...each, text: each.text.trim()}));
  const so = Object.entries(rule).filter(([, value]) => value);
  return {...Object.fromEntries(so), isAny: rule.isAny && tests.length > 1, tests};
}

async function done(/** @type {Event} */ event, /** @type {(rule: Rule) => Promise<void>} */ save) {
  event.preventDefault();
  const rule = finished(state.rule);
  const isIdle = !rule.folder && !rule.isDeleted && !rule.isSeen && !rule.isStarred && !rule.forward && !rule.isLast;
  const bad = rule.forward && firstBad(rule.forward);
  if (isIdle || bad) {
    change({ruleTrouble: bad ? t('badAddress', bad) : t('noAction')});
    return;
  }
  change({isBusy: true, ruleTrouble: ''});
  try {
    await save(rule);
    close();
  } catch (refusal) {
    change({ruleTrouble: /** @type {Error} */ (refusal).message, isBusy: false});
  }
}

const testView = (/** @type {any} */ test, /** @type {number} */ place, /** @type {Record<string, string>} */ names) => html`<div class="test">
  <select aria-label=${t('where')} @change=${(/** @type {Event} */ event) => setTest(place, {field: valueOf(event)})}>
    ${FIELDS.map((each) => html`<option value=${each} ?selected=${each === test.field}>${names[each]}</option>`)}</select>
  <input aria-label=${t('contains')} placeholder=${t('contains')} dir="auto" required pattern=".*\\S.*" .value=${test.text} @input=${(/** @type {Event} */ event) => setTest(place, {text: valueOf(event)})}>
  ${state.rule.tests.length > 1 ? iconButton('close', t('remove'), () => set({tests: state.rule.tests.filter((/** @type {object} */ each) => each !== test)})) : ''}</div>`;

const check = (/** @type {'isSeen' | 'isStarred' | 'isLast'} */ name, /** @type {string} */ label) => html`<label class="check">
  <input type="checkbox" .checked=${Boolean(state.rule[name])} @change=${(/** @type {any} */ event) => set({[name]: event.target.checked})}>${label}</label>`;

function ruleForm(/** @type {Record<string, string>} */ names, /** @type {(rule: Rule) => Promise<void>} */ save) {
  const {rule, ruleTrouble, isBusy} = state;
  const folders = state.folders.filter((/** @type {any} */ each) => each.role !== 'inbox');
  const isKnown = !rule.folder || folders.some((/** @type {any} */ each) => wholeName(each) === rule.folder);
  const option = (/** @type {string} */ value, /** @type {string} */ label, isChosen = value === (rule.folder ?? '') && !rule.isDeleted) => html`<option value=${value} ?selected=${isChosen}>${label}</option>`;
  return html`<dialog class="rule" aria-labelledby="rule" @close=${close}><form @submit=${(/** @type {Event} */ event) => done(event, save)}>
    <h2 id="rule">${t('filter')}</h2>
    <fieldset><legend>${rule.tests.length > 1
      ? html`<select aria-label=${t('ifMail')} @change=${(/** @type {Event} */ event) => set({isAny: valueOf(event) === 'any'})}>
          <option value="all" ?selected=${!rule.isAny}>${t('ifAll')}</option><option value="any" ?selected=${rule.isAny}>${t('ifAny')}</option></select>`
      : t('ifMail')}</legend>
      ${rule.tests.map((/** @type {any} */ test, /** @type {number} */ place) => testView(test, place, names))}
      <button type="button" class="plain soft" @click=${() => set({tests: [...rule.tests, {field: 'subject', text: ''}]})}>${icon('add')} ${t('addCondition')}</button></fieldset>
    <fieldset><legend>${t('then')}</legend>
      <label>${t('move')}<select @change=${(/** @type {Event} */ event) => setFolder(valueOf(event))}>
        ${option('', t('stay'))}${folders.map((/** @type {any} */ each) => option(wholeName(each), `${'\u2003'.repeat(each.depth)}${nameOf(each)}`))}
        ${isKnown ? '' : option(rule.folder, rule.folder)}${option(GOOD_BYE, t('deleteAtOnce'), Boolean(rule.isDeleted))}</select></label>
      ${check('isSeen', t('markSeen'))}${check('isStarred', t('star'))}
      <label>${t('forwardTo')}<input type="email" autocomplete="email" .value=${rule.forward ?? ''} @input=${(/** @type {Event} */ event) => set({forward: valueOf(event).trim()})}></label>
      ${check('isLast', t('lastFilter'))}</fieldset>
    ${ruleTrouble ? html`<p class="wrong" role="alert">${ruleTrouble}</p>` : ''}
    <div class="ends"><button type="button" @click=${close}>${t('cancel')}</button><button class="first" ?disabled=${isBusy}>${t('save')}</button></div>
  </form></dialog>`;
}
