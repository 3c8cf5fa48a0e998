package dev.staffetta.mails;

import dev.staffetta.ports.Mails.Folder;
import dev.staffetta.ports.Mails.FolderList;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.Parcel;
import java.util.ArrayList;
import java.util.List;

/** A list of folders sent in chunks. */
record FoldersParcel(FolderList value, List<List<Folder>> pieces) implements Parcel<FolderList> {
  FoldersParcel(FolderList value) {
    this(value, ListPieces.of(value.folders(), folder -> 200 + 3 * folder.name().length()));
  }

  @Override
  public Label<FolderList> label() {
    return new FoldersLabel(value.state());
  }

  @Override
  public int parts() {
    return pieces.size();
  }

  @Override
  public EntityMessage part(int number) {
    return new FoldersPart(pieces.get(number));
  }

  /** All but the folders. */
  record FoldersLabel(String state) implements Label<FolderList> {
    @Override
    public FolderList open(List<EntityMessage> parts) {
      List<Folder> folders = new ArrayList<>();
      parts.forEach(part -> folders.addAll(((FoldersPart) part).folders()));
      return new FolderList(state, folders);
    }
  }

  /** Some folders. */
  record FoldersPart(List<Folder> folders) implements EntityMessage {
    FoldersPart {
      folders = List.copyOf(folders);
    }
  }
}
