/** Translates the error messages of a service, and the field that holds them. */

export const LANGUAGES = ["de", "pt", "zh"] as const;
type Language = (typeof LANGUAGES)[number];

const FIELDS: Readonly<Record<Language, string>> = { de: "grund", pt: "motivo", zh: "yuanyin" };

/** Each pattern is followed by its meaning in the order of `LANGUAGES`. The first match counts. */
const MEANINGS: readonly (readonly [RegExp, string, string, string])[] = [
  [
    /^th\w+ key .*another/,
    "Der Schlüssel gehört zu einer anderen Anfrage",
    "A chave é de outro pedido",
    "该键属于其他请求",
  ],
  [/in progress$/, "Die Anfrage läuft noch", "O pedido está em andamento", "请求正在处理中"],
  [/taken over$/, "Ein anderer Versuch hat übernommen", "Outra tentativa assumiu", "已被重试接管"],
  [/try again$|stored yet$/, "Bitte später wiederholen", "Tente de novo mais tarde", "请稍后重试"],
  [/^expected |^invalid request$/, "Die Eingabe ist ungültig", "Os dados são inválidos", "参数无效"],
  [/^no such |^not found$/, "Nicht gefunden", "Não encontrado", "未找到"],
  [/^unknown caller$|^not for you$/, "Kein Zugriff", "Acesso negado", "无权访问"],
  [/^sold out$|too low$/, "Der Bestand reicht nicht", "Saldo insuficiente", "余量不足"],
  [/^this \w+ (has|is taken)/, "Das gibt es schon", "Isso já existe", "已存在"],
  [
    /^too late|^there is nothing|^th\w+ \w+ (is|are) not /,
    "Das geht nicht mehr",
    "Já não é possível",
    "当前状态不允许",
  ],
  [/ needs the /, "Die Zustimmung fehlt", "Falta o consentimento", "缺少授权"],
];

export function translated(code: string, language: Language): string {
  return code
    .replace(/"([a-z][\w ,'-]+)"/g, (all, text: string) => {
      const meaning = MEANINGS.find(([pattern]) => pattern.test(text));
      return meaning ? `"${meaning[LANGUAGES.indexOf(language) + 1]}"` : all;
    })
    .replaceAll("{ error }", "{ error: error }")
    .replace(/(?<=\{[ "])error(?="?:)/g, FIELDS[language]);
}
