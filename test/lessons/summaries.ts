// What the chapters must say at their end, wherever their nodes run.

export const BROKEN_TEXT = /undefined|NaN|Infinity|\[object|[{}]|\b(learn|money|rules|net|light)\.[a-z]/;
export const BROKEN_GERMAN = /undefined|NaN|Infinity|\[object|[{}]|\b(the|and)\b/;

/** Each chapter in German, for a reader who always chooses the first answer. */
export const FIRST_LESSON: readonly (readonly [number: number, title: string, summary: RegExp])[] = [
  // A block that is found within milliseconds can reach the other nodes before its entry does.
  [
    1,
    'Ein Block',
    /node-1 hatte deinen Eintrag zuerst(, |\.\s+Er hat \d+\sms gewartet).* Block \d+ gefunden und deinen Eintrag hinein/s,
  ],
  [2, 'Arbeit', /Der Computer hat [\d.]+ in .* die Zahl [\d.]+ den Hashwert 0000/],
  [
    3,
    'Die Vergangenheit',
    /„Anna schuldet Ben 500 Euro“ in Block \d+ geschrieben\. Das hat \d+ Blöcke ungültig.*node-1 hat ihn als Seitenblock gespeichert\. node-2 hat ihn als Seitenblock/s,
  ],
  [
    4,
    'Neues braucht Zeit',
    /node-1 hat Block \d+ gefunden\. node-2 hatte ihn nach .* und node-3 hatte ihn nach [1-9]\d*(,\d)? s/,
  ],
  [5, 'Eine Gabelung', /node-\d hat Block (\d+) um .* einen anderen Block \1 /],
  [
    6,
    'Wer gewinnt?',
    /(verloren\. Sein Eintrag nicht: „gefunden von node-\d“ kam zurück|hat beide Blöcke ersetzt).*Zahlungen sind die Ausnahme/s,
  ],
  [
    7,
    'Eine Trennung',
    /node-1 und node-2 haben \d+ (Block|Blöcke) gefunden, node-3 hat \d+ (Block|Blöcke).*Zahlungen sind die Ausnahme/s,
  ],
  [8, 'Betrug', /Eve hatte 70\s% der Rechenleistung\..*Deshalb warten Läden ab/s],
  [9, 'Der Beweis', /„Ich werde die Blumen gießen“ steht in Block \d+, signiert mit dem Schlüssel, den dein Browser/],
  [10, 'Das Tempo', /brauchte ein Block etwa [\d.]+ Versuche, jetzt braucht er [\d.]+/],
];

/** The first two chapters are in German, and hold only if they are played in this order on a fresh chain. */
export const MONEY_LESSON = {
  source: [
    'Block 1 hat für dich 50 neue Münzen erzeugt.',
    'Ausgeben konntest du sie ab Block 4.',
    'nie mehr als 949,50 Münzen',
  ],
  paying: ['Aus deinen 50 wurden 5 für den Laden, 44,90 Wechselgeld und 0,10 Gebühr.'],
  fees: ['The lowest fee for a place in the first block was 0.25.'],
  twice: ['That is why a shop waits'],
};
