     5.000 s  pc2 submits job 1 to old, a fax for pc2 (a).
     5.224 s  old accepts job 1.
     5.224 s  old notifies pc2 that job 1 has been received (e).
    23.768 s  far starts sending job 2 to main, a fax for pc (a).
    24.768 s  far starts sending job 3 to main, a fax for pc (a).
    40.911 s  Page 1 of job 2 is confirmed at main.
    41.911 s  Page 1 of job 3 is confirmed at main.
    59.205 s  Page 2 of job 2 is confirmed at main.
    60.205 s  Page 2 of job 3 is confirmed at main.
    70.000 s  old starts draining and gets no new jobs.
    77.499 s  Page 3 of job 2 is confirmed at main.
    78.499 s  Page 3 of job 3 is confirmed at main.
    80.000 s  The fax modem of main fails.
    80.000 s  The call for job 2 at main drops.
    80.000 s  Job 2 is rejected: no server has accepted it.
    80.000 s  The call for job 3 at main drops.
    80.000 s  Job 3 is rejected: no server has accepted it.
    80.000 s  Job 1 moves from old to main instantly.
    80.000 s  old has finished draining.
    80.000 s  old goes down.
   300.000 s  The disk of main fails, and its contents are lost.
  1505.225 s  pc2 asks tiny for the image of job 1 (f).
  1800.000 s  Job 1 is lost: no copy of it remains.
