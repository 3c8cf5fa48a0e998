import {texts} from '../translation.js';

export const t = texts({
  lastBegan: {
    en: 'The last complete backup began on {0}.',
    it: 'Inizio dell’ultimo backup completo: {0}.',
    he: 'הגיבוי המלא האחרון התחיל ב־{0}.',
    ar: 'بدأت آخر نسخة مكتملة في {0}.',
  },
  noneYet: {en: 'There is no complete backup yet.', it: 'Non c’è ancora un backup completo.', he: 'אין עדיין גיבוי מלא.', ar: 'لا توجد نسخة مكتملة بعد.'},
  running: {en: 'A backup is running', it: 'Backup in corso', he: 'גיבוי מתבצע', ar: 'النسخ جارٍ'},
  failed: {en: 'The last run failed: {0}', it: 'L’ultima esecuzione non è riuscita: {0}', he: 'ההרצה האחרונה נכשלה: {0}', ar: 'فشل آخر تشغيل: {0}'},
  destination: {en: 'Destination', it: 'Destinazione', he: 'יעד', ar: 'الوجهة'},
  interval: {en: 'Interval', it: 'Intervallo', he: 'מרווח', ar: 'الفاصل الزمني'},
  notScheduled: {en: 'Not scheduled', it: 'Non pianificato', he: 'לא מתוזמן', ar: 'غير مجدول'},
  nextRun: {en: 'Next backup', it: 'Prossimo backup', he: 'הגיבוי הבא', ar: 'النسخة التالية'},
  notConfigured: {
    en: 'To make and list backups here, give the nodes a destination and a key in {0}.',
    it: 'Per creare ed elencare qui i backup, indica ai nodi una destinazione e una chiave in {0}.',
    he: 'כדי ליצור ולהציג כאן גיבויים, יש להגדיר לצמתים יעד ומפתח ב־{0}.',
    ar: 'لإنشاء النسخ وعرضها هنا، حدّد للعقد وجهة ومفتاحًا في {0}.',
  },
  start: {en: 'Back up now', it: 'Esegui backup ora', he: 'גיבוי כעת', ar: 'انسخ الآن'},
  startText: {
    en: 'Mail keeps flowing meanwhile. You can close this page.',
    it: 'Intanto la posta continua a funzionare. Puoi chiudere la pagina.',
    he: 'הדואר ממשיך לפעול בינתיים. אפשר לסגור את הדף.',
    ar: 'يستمر البريد في العمل. يمكنك إغلاق الصفحة.',
  },
  started: {en: 'The backup has started', it: 'Backup avviato', he: 'הגיבוי התחיל', ar: 'بدأ النسخ'},
  complete: {en: 'complete', it: 'completo', he: 'מלא', ar: 'مكتملة'},
  missingPartitions: {en: 'partitions without a quorum: {0}', it: 'partizioni senza quorum: {0}', he: 'מחיצות ללא קוורום: {0}', ar: 'أقسام بلا نصاب: {0}'},
  skipped: {en: 'damaged records: {0}', it: 'record danneggiati: {0}', he: 'רשומות פגומות: {0}', ar: 'سجلات تالفة: {0}'},
  written: {en: 'New data', it: 'Dati nuovi', he: 'נתונים חדשים', ar: 'بيانات جديدة'},
  restore: {en: 'How to restore', it: 'Come ripristinare', he: 'איך לשחזר', ar: 'كيفية الاستعادة'},
  restoreText: {
    en: 'Run this where the backup’s key is. Recently deleted mail needs no backup: restore it on the account’s page.',
    it: 'Esegui il comando dove si trova la chiave del backup. La posta eliminata di recente si ripristina dalla pagina dell’account.',
    he: 'יש להריץ במקום שבו נמצא מפתח הגיבוי. דואר שנמחק לאחרונה אפשר לשחזר מדף החשבון.',
    ar: 'شغّل الأمر حيث يوجد مفتاح النسخة. يُستعاد البريد المحذوف حديثًا من صفحة الحساب.',
  },
  damaged: {en: 'damaged', it: 'danneggiato', he: 'פגום', ar: 'تالفة'},
});
