     5.000 s  pc2 gives old job 1, a document for pc2 (a).
     5.224 s  old accepts job 1.
     5.224 s  old tells pc2 that job 1 has come (e).
    23.768 s  far begins to send main job 2, a document for pc (a).
    24.768 s  far begins to send main job 3, a document for pc (a).
    40.911 s  Page 1 of job 2 is confirmed in the call of main.
    41.911 s  Page 1 of job 3 is confirmed in the call of main.
    59.205 s  Page 2 of job 2 is confirmed in the call of main.
    60.205 s  Page 2 of job 3 is confirmed in the call of main.
    70.000 s  old is to be taken out of use and gets no new jobs.
    77.499 s  Page 3 of job 2 is confirmed in the call of main.
    78.499 s  Page 3 of job 3 is confirmed in the call of main.
    80.000 s  The FAX unit of main fails.
    80.000 s  The call of main for job 2 breaks off.
    80.000 s  Job 2 is refused: no server has taken it.
    80.000 s  The call of main for job 3 breaks off.
    80.000 s  Job 3 is refused: no server has taken it.
    80.000 s  Job 1 moves from old to main at once.
    80.000 s  old has nothing left to do.
    80.000 s  old stops.
   300.000 s  The storage of main fails and loses everything.
  1505.225 s  pc2 asks tiny for the image of job 1 (f).
  1800.000 s  Job 1 is lost: it exists nowhere any more.
