import { render, type JSX } from 'preact';
import '../../../page/styles/colours.css';
import './app.css';
import { t } from '../../../common/text/texts.js';
import { JoinForm } from './join-form.jsx';
import { MinePage } from './mine-page.jsx';
import { follow, isElsewhere, isOver, leave, me, textsLoaded } from './room.js';
import { LanguageSwitch } from '../../../page/language/language.jsx';

function App(): JSX.Element {
  const guest = me.value;
  if (isOver.value) {
    return <Message title={t('phone.over.title')}>{t('phone.over', { blocks: guest?.blocks ?? 0 })}</Message>;
  }
  if (guest === undefined) return <JoinForm />;
  if (guest.state === 'waiting') {
    return <Message title={t('phone.waiting.title', { name: guest.name })}>{t('phone.waiting')}</Message>;
  }
  if (guest.state === 'removed') {
    return (
      <Message title={t('phone.removed.title')} action={t('phone.join.again')}>
        {t('phone.removed')}
      </Message>
    );
  }
  if (isElsewhere.value) {
    return (
      <Message title={t('phone.elsewhere.title')} action={t('phone.elsewhere.here')} onAction={follow}>
        {t('phone.elsewhere')}
      </Message>
    );
  }
  return <MinePage guest={guest} />;
}

interface MessageProps {
  readonly title: string;
  readonly children: string;
  readonly action?: string;
  readonly onAction?: () => void;
}

function Message({ title, children, action, onAction = leave }: MessageProps): JSX.Element {
  return (
    <main class="message">
      <h1>{title}</h1>
      <p role="status">{children}</p>
      {action !== undefined && (
        <button type="button" class="large" onClick={onAction}>
          {action}
        </button>
      )}
      <LanguageSwitch />
    </main>
  );
}

async function start(): Promise<void> {
  await textsLoaded;
  document.title = t('phone.title');
  document.addEventListener('visibilitychange', follow);
  follow();
  render(<App />, document.getElementById('app')!);
}

void start();
