import {texts} from '../translation.js';

export const t = texts({
  title: {en: 'Quarantine', it: 'Quarantena', he: 'הסגר', ar: 'العزل'},
  text: {
    en: 'Messages with a virus or a blocked file wait here until they expire. Their recipients have a notice in Junk.',
    it: 'I messaggi con un virus o un file bloccato restano qui fino alla scadenza. I destinatari trovano un avviso nella posta indesiderata.',
    he: 'הודעות עם וירוס או קובץ חסום ממתינות כאן עד שתוקפן פג. הנמענים מקבלים התראה בדואר הזבל.',
    ar: 'تبقى هنا الرسائل التي فيها فيروس أو ملف محظور حتى تنتهي مدتها. يجد مستلموها إشعارًا في البريد المزعج.',
  },
  usage: {en: '{0} of {1} used.', it: 'In uso {0} su {1}.', he: 'בשימוש {0} מתוך {1}.', ar: 'المستخدم {0} من {1}.'},
  empty: {en: 'The quarantine is empty.', it: 'La quarantena è vuota.', he: 'ההסגר ריק.', ar: 'لا رسائل معزولة.'},
  received: {en: 'Received', it: 'Ricevuto', he: 'התקבלה', ar: 'وقت الاستلام'},
  expires: {en: 'Expires', it: 'Scadenza', he: 'תפוגה', ar: 'انتهاء المدة'},
  message: {en: 'Message', it: 'Messaggio', he: 'הודעה', ar: 'الرسالة'},
  sender: {en: 'Envelope sender', it: 'Mittente della busta', he: 'שולח המעטפה', ar: 'مرسل المغلف'},
  header: {en: 'Header', it: 'Intestazione', he: 'כותרת', ar: 'الترويسة'},
  finding: {en: 'Finding', it: 'Motivo', he: 'ממצא', ar: 'السبب'},
  virus: {en: 'Virus', it: 'Virus', he: 'וירוס', ar: 'فيروس'},
  blockedFile: {en: 'Blocked file', it: 'File bloccato', he: 'קובץ חסום', ar: 'ملف محظور'},
  release: {en: 'Release', it: 'Rilascia', he: 'שחרור', ar: 'إفراج'},
  releaseTitle: {en: 'Release the message', it: 'Rilascia il messaggio', he: 'שחרור ההודעה', ar: 'الإفراج عن الرسالة'},
  releaseText: {
    en: 'Its recipients get it with all its attachments. Check with the sender first. Finding: {0}.',
    it: 'I destinatari lo ricevono con tutti gli allegati. Verifica prima con il mittente. Motivo: {0}.',
    he: 'הנמענים יקבלו אותה עם כל הקבצים המצורפים. כדאי לבדוק קודם עם השולח. ממצא: {0}.',
    ar: 'يستلمها المستلمون بكل مرفقاتها. تحقق من المرسل أولًا. السبب: {0}.',
  },
  releaseVirusText: {
    en: 'It contains the virus {0}. Release it only if you are sure that the scanner is wrong. It is not forwarded to other servers.',
    it: 'Contiene il virus {0}. Rilascialo solo se hai la certezza che l’antivirus sbaglia. Non viene inoltrato ad altri server.',
    he: 'היא מכילה את הווירוס {0}. יש לשחרר אותה רק אם ברור שהסורק טועה. היא לא תועבר לשרתים אחרים.',
    ar: 'فيها الفيروس {0}. لا تفرج عنها إلا إذا تأكدت أن الفاحص مخطئ. لن يُعاد توجيهها إلى خوادم أخرى.',
  },
  delete: {en: 'Delete', it: 'Elimina', he: 'מחיקה', ar: 'حذف'},
  deleteTitle: {en: 'Delete the message', it: 'Elimina il messaggio', he: 'מחיקת ההודעה', ar: 'حذف الرسالة'},
  deleteText: {
    en: 'This cannot be undone. The sender is not told.',
    it: 'L’operazione non si può annullare. Il mittente non viene avvisato.',
    he: 'אי אפשר לבטל פעולה זו. השולח לא יקבל הודעה.',
    ar: 'لا يمكن التراجع عن ذلك. لن يُبلَّغ المرسل.',
  },
});
