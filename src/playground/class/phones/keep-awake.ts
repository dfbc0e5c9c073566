/**
 * A video that is played only to keep the screen on. It shows a transparent canvas. Browsers offer no wake lock over
 * plain HTTP, but they keep the screen on while a video plays. Chrome and Firefox require the video to be visible, and
 * Safari also requires an audio track.
 */
let awakeVideo: HTMLVideoElement | undefined;

/**
 * Keeps the screen on by playing a video. Call this from a user gesture, because browsers block playback without one.
 */
export function keepAwake(): void {
  awakeVideo ??= createVideo();
  // If the browser blocks playback, the screen may turn off. Mining resumes when the page is visible again.
  void awakeVideo.play().catch(() => undefined);
}

export function letSleep(): void {
  awakeVideo?.pause();
}

function createVideo(): HTMLVideoElement {
  const canvas = document.createElement('canvas');
  canvas.width = canvas.height = 2;
  const picture = canvas.getContext('2d')!;
  const draw = (): void => {
    picture.clearRect(0, 0, 2, 2);
    // The video needs a new frame from time to time.
    setTimeout(draw, 1_000);
  };
  draw();
  const stream = canvas.captureStream(1);
  const video = document.createElement('video');
  const { audioSession } = navigator as { audioSession?: { type: string } };
  if (audioSession === undefined) video.muted = true;
  else {
    // Only Safari has audioSession, and only Safari needs an audio track. The track is silent, and the type 'ambient'
    // keeps it from interrupting another app's music.
    audioSession.type = 'ambient';
    const silence = new AudioContext().createMediaStreamDestination().stream;
    for (const track of silence.getAudioTracks()) stream.addTrack(track);
  }
  video.playsInline = true;
  video.srcObject = stream;
  video.className = 'film';
  video.setAttribute('aria-hidden', 'true');
  document.body.append(video);
  return video;
}
