/** Hides the obsolete states that a starting node replays before it has caught up with the metadata log. */
import type { MetadataDelta } from './delta.ts';
import type { MetadataImage } from './image.ts';
import type { MetadataPublisher } from './loader.ts';

/** Calls `update` with the first image that has caught up and no delta, and then with every image and its delta. */
export function caughtUpPublisher(
  node: { isCaughtUp(image: MetadataImage): boolean },
  update: (image: MetadataImage, delta?: MetadataDelta) => void,
): MetadataPublisher {
  let hasCaughtUp = false;
  return {
    onMetadataUpdate: (delta, image) => {
      if (hasCaughtUp) update(image, delta);
      else if (node.isCaughtUp(image)) {
        hasCaughtUp = true;
        update(image);
      }
    },
  };
}
