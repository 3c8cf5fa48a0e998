import {texts} from '../translation.js';

export const t = texts({
  pending: {en: 'The upgrade is not finalized', it: 'L’aggiornamento non è finalizzato', he: 'השדרוג טרם קובע', ar: 'لم تُعتمد الترقية بعد'},
  finalizing: {en: 'The upgrade is being finalized', it: 'Finalizzazione dell’aggiornamento in corso', he: 'השדרוג בתהליך קיבוע', ar: 'جارٍ اعتماد الترقية'},
  finalized: {en: 'The upgrade is finalized', it: 'L’aggiornamento è finalizzato', he: 'קיבוע השדרוג הושלם', ar: 'اعتُمدت الترقية'},
  mayRollBack: {
    en: 'Any node can roll back to the previous release.',
    it: 'Ogni nodo può tornare alla versione precedente.',
    he: 'כל צומת יכול לחזור לגרסה הקודמת.',
    ar: 'يمكن لأي عقدة الرجوع إلى الإصدار السابق.',
  },
  finalizesAt: {
    en: 'The upgrade finalizes itself on {0}.',
    it: 'Finalizzazione automatica: {0}.',
    he: 'השדרוג יקובע אוטומטית ב־{0}.',
    ar: 'تُعتمد الترقية تلقائيًا في {0}.',
  },
  afterAWeek: {
    en: 'The upgrade finalizes itself after a week with all nodes upgraded.',
    it: 'L’aggiornamento si finalizza dopo una settimana con tutti i nodi aggiornati.',
    he: 'השדרוג יקובע אוטומטית לאחר שבוע שבו כל הצמתים משודרגים.',
    ar: 'تُعتمد الترقية تلقائيًا بعد أسبوع تكون فيه كل العقد مرقّاة.',
  },
  held: {
    en: 'While on hold, the upgrade does not finalize itself.',
    it: 'Finché è sospeso, l’aggiornamento non si finalizza da solo.',
    he: 'בזמן השהיה השדרוג לא יקובע אוטומטית.',
    ar: 'لا تُعتمد الترقية تلقائيًا ما دامت معلّقة.',
  },
  finalizingText: {
    en: 'It completes when all nodes are up and upgraded.',
    it: 'Termina quando tutti i nodi sono attivi e aggiornati.',
    he: 'התהליך יושלם כשכל הצמתים יהיו פעילים ומשודרגים.',
    ar: 'يكتمل عندما تعمل كل العقد بالإصدار الجديد.',
  },
  oldNodes: {en: 'On the previous release: {0}', it: 'Con la versione precedente: {0}', he: 'בגרסה הקודמת: {0}', ar: 'على الإصدار السابق: {0}'},
  downNodes: {en: 'Not up: {0}', it: 'Non attivi: {0}', he: 'לא פעילים: {0}', ar: 'لا تعمل: {0}'},
  waiting: {
    en: 'These features wait for finalization:',
    it: 'Queste funzioni attendono la finalizzazione:',
    he: 'התכונות האלה ממתינות לקיבוע:',
    ar: 'هذه الميزات تنتظر الاعتماد:',
  },
  finalize: {en: 'Finalize upgrade', it: 'Finalizza aggiornamento', he: 'קיבוע השדרוג', ar: 'اعتماد الترقية'},
  finalizeText: {
    en: 'Turns the new features on. No node can roll back afterwards.',
    it: 'Attiva le nuove funzioni. Dopo, nessun nodo può tornare alla versione precedente.',
    he: 'מפעיל את התכונות החדשות. לאחר מכן אף צומת לא יוכל לחזור לגרסה הקודמת.',
    ar: 'يفعّل الميزات الجديدة. لا يمكن لأي عقدة الرجوع بعد ذلك.',
  },
  hold: {en: 'Hold upgrade', it: 'Sospendi aggiornamento', he: 'השהיית השדרוג', ar: 'تعليق الترقية'},
  resume: {en: 'Resume upgrade', it: 'Riprendi aggiornamento', he: 'חידוש השדרוג', ar: 'استئناف الترقية'},
  'feature.job-control': {
    en: 'Background jobs can be paused, and set failing tasks aside',
    it: 'I processi in background si possono mettere in pausa e accantonano le attività che falliscono',
    he: 'אפשר להשהות עבודות רקע, והן מניחות בצד משימות שנכשלות',
    ar: 'يمكن إيقاف أعمال الخلفية مؤقتًا، وهي تستبعد المهام التي تفشل',
  },
  'feature.mailbox-outlines': {
    en: 'Sessions no longer hold their whole mailbox in memory',
    it: 'Le sessioni non tengono più in memoria l’intera casella',
    he: 'חיבורים אינם מחזיקים עוד את כל תיבת הדואר בזיכרון',
    ar: 'لم تعد الجلسات تحتفظ بصندوق البريد كاملاً في الذاكرة',
  },
  'feature.outage-isolation': {
    en: 'A partition without a quorum stops only its own accounts',
    it: 'Una partizione senza quorum ferma solo i propri account',
    he: 'מחיצה ללא קוורום עוצרת רק את החשבונות שלה',
    ar: 'القسم الذي فقد النصاب لا يوقف إلا حساباته',
  },
  'feature.stored-email-index': {
    en: 'A stored JMAP index, so that webmail opens large accounts at once',
    it: 'Un indice JMAP salvato, con cui la webmail apre subito gli account grandi',
    he: 'אינדקס JMAP שמור, כדי שדואר האינטרנט יפתח חשבונות גדולים מיד',
    ar: 'فهرس JMAP مخزَّن، ليفتح بريد الويب الحسابات الكبيرة فورًا',
  },
  'feature.system-leveldb': {
    en: 'The system’s LevelDB library, where installed, from each node’s next start',
    it: 'La libreria LevelDB di sistema, se installata, dal prossimo avvio di ogni nodo',
    he: 'ספריית LevelDB של המערכת, אם היא מותקנת, מההפעלה הבאה של כל צומת',
    ar: 'مكتبة LevelDB الخاصة بالنظام، إن كانت مثبتة، من التشغيل التالي لكل عقدة',
  },
});
