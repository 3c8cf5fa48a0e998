import {texts} from '../translation.js';

export const t = texts({
  jobs: {en: 'Background jobs', it: 'Processi in background', he: 'עבודות רקע', ar: 'أعمال الخلفية'},
  job: {en: 'Job', it: 'Processo', he: 'עבודה', ar: 'العمل'},
  state: {en: 'State', it: 'Stato', he: 'מצב', ar: 'الحالة'},
  active: {en: 'Active', it: 'Attivo', he: 'פעילה', ar: 'نشط'},
  paused: {en: 'Paused', it: 'In pausa', he: 'מושהית', ar: 'متوقف مؤقتًا'},
  pause: {en: 'Pause', it: 'Metti in pausa', he: 'השהיה', ar: 'إيقاف مؤقت'},
  pauseText: {
    en: 'The job stops on all nodes until you resume it. Its work waits.',
    it: 'Il processo si ferma su tutti i nodi finché non lo riprendi. Il lavoro resta in attesa.',
    he: 'העבודה תיעצר בכל הצמתים עד לחידושה. המשימות שלה ימתינו.',
    ar: 'يتوقف العمل على كل العقد حتى تستأنفه، وتبقى مهامه في الانتظار.',
  },
  resume: {en: 'Resume', it: 'Riprendi', he: 'חידוש', ar: 'استئناف'},
  setAside: {en: 'Tasks set aside', it: 'Attività accantonate', he: 'משימות שהונחו בצד', ar: 'مهام مستبعدة'},
  setAsideText: {
    en: 'Each failed three times, or its node died three times while it ran. Fix the cause, then retry it.',
    it: 'Ognuna è fallita tre volte, o il suo nodo si è arrestato tre volte mentre la eseguiva. Risolvi la causa, poi riprova.',
    he: 'כל אחת נכשלה שלוש פעמים, או שהצומת שלה קרס שלוש פעמים בזמן ריצתה. יש לתקן את הסיבה ולנסות שוב.',
    ar: 'فشلت كل منها ثلاث مرات، أو تعطلت عقدتها ثلاث مرات أثناء تنفيذها. أصلح السبب ثم أعد المحاولة.',
  },
  task: {en: 'Task', it: 'Attività', he: 'משימה', ar: 'المهمة'},
  error: {en: 'Last error', it: 'Ultimo errore', he: 'שגיאה אחרונה', ar: 'آخر خطأ'},
  retry: {en: 'Retry', it: 'Riprova', he: 'ניסיון חוזר', ar: 'إعادة المحاولة'},
  lastKnown: {
    en: 'Partition 0 does not answer. This is the last state that this node knows.',
    it: 'La partizione 0 non risponde. Questo è l’ultimo stato noto a questo nodo.',
    he: 'מחיצה 0 אינה עונה. זהו המצב האחרון הידוע לצומת הזה.',
    ar: 'القسم 0 لا يستجيب. هذه آخر حالة تعرفها هذه العقدة.',
  },
});
